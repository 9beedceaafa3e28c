package io.halcyon.cli.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.GetBackupJobResponse;
import io.halcyon.proto.v1.StartBackupJobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options with which a command has the routers do its work: a picocli mixin.
final class JobOptions {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Option(
      names = "--destination",
      paramLabel = "NAME",
      description =
          "Run as a job on the routers, with this destination of their configuration. Each PLACE is then"
              + " a path within it. The job goes on if the command is stopped.")
  private @Nullable String destination;

  @Option(names = "--detach", description = "With --destination: print the job's id, and do not wait.")
  private boolean detach;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "With --destination: the most that each router reads in a second, such as 50MiB.")
  private @Nullable String rate;

  /// Returns the beginning of a job's request; null if the command does the work itself.
  StartBackupJobRequest.@Nullable Builder request(
      StartBackupJobRequest.Kind kind, String path, BackupLocationOptions locations) {
    if (destination == null) {
      if (detach || rate != null) {
        throw new ParameterException(spec.commandLine(), "--detach and --rate need --destination");
      }
      return null;
    }
    if (locations.hasKey()) {
      throw new ParameterException(
          spec.commandLine(), "a destination's encryption key is in the routers' configuration; omit --encrypt-key-file");
    }
    var request =
        StartBackupJobRequest.newBuilder()
            .setKind(kind)
            .setDestination(destination)
            .setPath(path)
            .setRequestId(Randomness.identity());
    return rate == null ? request : request.putOptions("rate", rate);
  }

  /// Starts a job, and returns its result; empty if it is detached, and its id has been printed.
  ///
  /// @throws BackupException if the job has failed or was canceled
  Optional<JobResult> run(
      BackupConnection connection, StartBackupJobRequest.Builder request, Progress progress, Terminal terminal, OutputFormat format)
      throws IOException {
    if (detach) {
      start(connection, request, terminal, format);
      return Optional.empty();
    }
    int id = connection.startJob(request.build());
    for (String trouble = ""; ; LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
      GetBackupJobResponse job = poll(connection, id);
      if (!job.getError().isEmpty()) {
        throw new BackupException("job %d: %s".formatted(id, job.getError()));
      }
      if (job.getEnded()) {
        return Optional.of(JobResult.parse(job.getResult()));
      }
      if (!job.getTrouble().isEmpty() && !job.getTrouble().equals(trouble)) {
        progress.clear();
        terminal.report("warning: " + job.getTrouble() + "; trying again");
      }
      trouble = job.getTrouble();
      progress.at(job.getRecords(), job.hasFraction() ? job.getFraction() : -1);
    }
  }

  private static GetBackupJobResponse poll(BackupConnection connection, int id) {
    try {
      return connection.job(id);
    } catch (HalcyonException e) {
      throw new BackupException(
          "job %d may still be running, see SHOW JOBS: %s".formatted(id, e.getMessage()), e);
    }
  }

  /// Starts a job, and prints its id.
  static void start(
      BackupConnection connection, StartBackupJobRequest.Builder request, Terminal terminal, OutputFormat format) {
    int id = connection.startJob(request.build());
    new Printer(terminal, format)
        .single(Row.of("job", id), "job %d is submitted; SHOW JOBS shows its state".formatted(id));
  }
}
