package io.halcyon.cli.backup;

import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.output.OutputFormat;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of commands that move backups between a cluster and files.
final class BackupOptions {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Mixin private RouterOptions shared = new RouterOptions();

  BackupConnection connect(Duration timeout) {
    try {
      return new BackupConnection(shared.routers(), timeout);
    } catch (IllegalArgumentException e) {
      throw wrong(e);
    }
  }

  OutputFormat format() {
    return shared.format();
  }

  /// Parses a packed timestamp; returns 0 if the option was not given.
  long timestamp(@Nullable String typed) {
    return PointInTimeParser.option(typed, spec);
  }

  private ParameterException wrong(IllegalArgumentException e) {
    return wrong(String.valueOf(e.getMessage()));
  }

  ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
