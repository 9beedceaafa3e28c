package io.halcyon.cli.backup;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.connection.Timestamps;
import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.OutputFormat;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of commands that move backups between a cluster and files.
final class BackupOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Mixin private RouterOptions shared = new RouterOptions();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Only key-value pairs with this prefix; no SQL data.")
  private @Nullable String prefix;

  @Option(names = "--hex", description = "The prefix is written in hexadecimal.")
  private boolean hex;

  BackupConnection connect(Duration patience) {
    try {
      return new BackupConnection(shared.routers(), patience);
    } catch (IllegalArgumentException e) {
      throw wrong(e);
    }
  }

  OutputFormat format() {
    return shared.format();
  }

  KeyRange range() {
    if (prefix == null) {
      return KeyRange.ALL;
    }
    try {
      return KeyRange.prefix((hex ? Bytes.HEX : Bytes.TEXT).read(prefix));
    } catch (IllegalArgumentException e) {
      throw wrong(e);
    }
  }

  /// Returns a packed timestamp; 0 if none was typed.
  long timestamp(@Nullable String typed) {
    try {
      return typed == null ? 0 : Timestamps.read(typed).packed();
    } catch (IllegalArgumentException e) {
      throw wrong(e);
    }
  }

  private ParameterException wrong(IllegalArgumentException e) {
    return wrong(String.valueOf(e.getMessage()));
  }

  ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
