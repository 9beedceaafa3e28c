package io.halcyon.cli.backup;

import io.halcyon.backup.KeyRange;
import io.halcyon.cli.output.Bytes;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that limit a command to some key-value pairs: a picocli mixin.
final class PrefixOption {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Only key-value pairs with this prefix; no SQL data.")
  private @Nullable String prefix;

  @Option(names = "--hex", description = "The prefix is written in hexadecimal.")
  private boolean hex;

  KeyRange range() {
    try {
      return prefix == null
          ? KeyRange.ALL
          : KeyRange.prefix((hex ? Bytes.HEX : Bytes.TEXT).read(prefix));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  void addTo(StartBackupJobRequest.Builder job) {
    if (prefix != null) {
      job.putOptions("prefix_hex", HexFormat.of().formatHex(StoredKey.userKey(range().start())));
    }
  }
}
