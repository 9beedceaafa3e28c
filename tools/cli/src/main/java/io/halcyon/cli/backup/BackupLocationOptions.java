package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.BackupKey;
import io.halcyon.backup.store.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for opening backup locations, including the encryption key. The command must close
/// it.
final class BackupLocationOptions implements AutoCloseable {
  private @Nullable Stores stores;

  @Option(
      names = "--patience",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "How long to retry transient failures of the cluster or the object store "
              + "(${DEFAULT-VALUE}).")
  private Duration retryTimeout = Duration.ZERO;

  @Option(
      names = "--encrypt-key-file",
      paramLabel = "FILE",
      description = {
        "Encryption key of the backup and its base backups: a file with 64 hexadecimal "
            + "digits, as from `openssl rand -hex 32`. Default: no encryption."
      })
  private @Nullable Path keyFile;

  boolean hasKey() {
    return keyFile != null;
  }

  Duration retryTimeout() {
    return retryTimeout;
  }

  /// @param place a directory, or `s3://BUCKET/PATH`
  BackupDirectory at(String place) throws IOException {
    if (stores == null) {
      stores = new Stores(retryTimeout);
    }
    return new BackupDirectory(stores.at(place), keyFile == null ? null : BackupKey.read(keyFile));
  }

  @Override
  public void close() {
    if (stores != null) {
      stores.close();
    }
  }
}
