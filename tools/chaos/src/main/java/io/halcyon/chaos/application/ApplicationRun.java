package io.halcyon.chaos.application;

import io.halcyon.chaos.application.Application.Phase;
import io.halcyon.core.config.DurationText;
import io.halcyon.verify.run.FaultLog;
import io.halcyon.verify.workload.Decision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs the commands of an {@link Application} in turn, and judges how each ends. A command passes
/// only if it was put to the test: a program that met no fault, or was cut short with no check
/// after it, is undecided.
///
/// Driven by one thread.
public final class ApplicationRun implements AutoCloseable {
  /// How a shell reports death by SIGTERM.
  private static final int TERMINATED = 128 + 15;

  private record Started(
      Phase phase, String command, long nanos, UserProcess process, CommandOutput output) {}

  private final Application application;
  private final ClusterEnvironment environment;
  private final FaultLog faults;
  private final List<CommandResult> results = new ArrayList<>();
  private @Nullable Started current;

  public ApplicationRun(Application application, ClusterEnvironment environment, FaultLog faults) {
    this.application = application;
    this.environment = environment;
    this.faults = faults;
  }

  /// Runs the setup, and starts the program.
  ///
  /// @return false if the setup has failed
  public boolean begin() throws InterruptedException {
    if (application.has(Phase.SETUP) && !complete(Phase.SETUP)) {
      return false;
    }
    if (application.has(Phase.RUN)) {
      start(Phase.RUN);
    }
    return true;
  }

  /// Returns whether there is a program, and it has exited within a time.
  public boolean awaitExit(Duration timeout) throws InterruptedException {
    return current != null && current.process().awaitExit(timeout);
  }

  /// Ends the program, if there is one.
  ///
  /// @param grace how long it may take after SIGTERM
  public void stop(Duration grace) throws InterruptedException {
    Started program = current;
    if (program == null) {
      return;
    }
    UserProcess process = program.process();
    boolean signalled = !process.awaitExit(Duration.ZERO) && process.terminate();
    if (!process.awaitExit(grace)) {
      end(
          program,
          Decision.ANOMALIES,
          "was killed " + DurationText.format(grace) + " after SIGTERM");
      return;
    }
    int code = process.exitCode();
    boolean cutShort = signalled && code == TERMINATED;
    long exitNanos = process.endNanos();
    if (code != 0 && !cutShort) {
      end(program, Decision.ANOMALIES, exited(code) + (signalled ? " after SIGTERM" : ""));
    } else if (faults.faults().stream().noneMatch(fault -> fault.fromNanos() < exitNanos)) {
      end(program, Decision.UNKNOWN, "ended before the first fault");
    } else if (cutShort && !application.has(Phase.CHECK)) {
      end(
          program,
          Decision.UNKNOWN,
          "was ended by SIGTERM and gave no verdict: handle the signal, raise --time or add --check");
    } else {
      end(program, Decision.VALID, cutShort ? "ran until SIGTERM" : exited(code));
    }
  }

  /// Runs the check, if there is one.
  public void check() throws InterruptedException {
    if (application.has(Phase.CHECK)) {
      var _ = complete(Phase.CHECK);
    }
  }

  private boolean complete(Phase phase) throws InterruptedException {
    Started started = start(phase);
    // A setup meets no fault, so its failure says nothing about the cluster or the program.
    Decision failure = phase == Phase.SETUP ? Decision.UNKNOWN : Decision.ANOMALIES;
    if (!started.process().awaitExit(application.timeout())) {
      String limit = DurationText.format(application.timeout());
      end(started, failure, "was killed after " + limit + " (--command-timeout)");
      return false;
    }
    int code = started.process().exitCode();
    end(started, code == 0 ? Decision.VALID : failure, exited(code));
    return code == 0;
  }

  private static String exited(int code) {
    return "exited with code " + code;
  }

  private Started start(Phase phase) {
    String command = Objects.requireNonNull(application.commands().get(phase));
    faults.report(phase.option() + " starts");
    var output =
        new CommandOutput(faults::nowNanos, line -> faults.report(phase.option() + " | " + line));
    long now = faults.nowNanos();
    try {
      var process =
          new UserProcess(
              command,
              environment::applyTo,
              output,
              environment.directory().resolve(phase.logName()),
              faults::nowNanos);
      current = new Started(phase, command, now, process, output);
      return current;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + phase.option() + ": " + e.getMessage(), e);
    }
  }

  private void end(Started started, Decision decision, String ending) {
    close();
    var result =
        new CommandResult(
            started.phase(),
            started.command(),
            started.nanos(),
            started.process().endNanos(),
            decision,
            ending,
            started.output());
    results.add(result);
    faults.report(result.describe());
  }

  /// Returns the commands that have ended, in order.
  public List<CommandResult> results() {
    return List.copyOf(results);
  }

  /// Kills the command that is running.
  @Override
  public void close() {
    if (current != null) {
      current.process().close();
      current = null;
    }
  }
}
