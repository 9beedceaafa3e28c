package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.BackupKey;
import io.halcyon.backup.store.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Opens the places of backups, with the key that they are encrypted with. To be closed by the
/// command.
final class PlaceOptions implements AutoCloseable {
  private @Nullable Stores stores;

  @Option(
      names = "--patience",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "How long to retry a call to the cluster or the object store that fails for the moment"
              + " (${DEFAULT-VALUE}).")
  private Duration patience = Duration.ZERO;

  @Option(
      names = "--encrypt-key-file",
      paramLabel = "FILE",
      description = {
        "The key with which the backup is encrypted, and those that it adds to: a file with 64",
        "hexadecimal digits, as made by `openssl rand -hex 32`. By default nothing is encrypted."
      })
  private @Nullable Path keyFile;

  Duration patience() {
    return patience;
  }

  /// @param place a directory, or `s3://BUCKET/PATH`
  BackupDirectory at(String place) throws IOException {
    if (stores == null) {
      stores = new Stores(patience);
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
