package io.halcyon.cli.backup;

import io.halcyon.backup.operation.PointInTimeParser;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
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
    return timestamp(typed, spec);
  }

  /// Returns a packed timestamp; 0 if the option is absent.
  ///
  /// @throws ParameterException if the text is not a valid time
  static long timestamp(@Nullable String typed, CommandSpec command) {
    try {
      return typed == null
          ? 0
          : PointInTimeParser.read(
              typed, Instant.ofEpochMilli(SystemClock.INSTANCE.millis()), ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
  }

  /// Adds a time to a job's options, as it is meant on this machine.
  void addTimestamp(@Nullable String typed, StartBackupJobRequest.Builder job) {
    if (typed != null) {
      job.putOptions("at", new HlcTimestamp(timestamp(typed)).toString());
    }
  }

  private ParameterException wrong(IllegalArgumentException e) {
    return wrong(String.valueOf(e.getMessage()));
  }

  ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
