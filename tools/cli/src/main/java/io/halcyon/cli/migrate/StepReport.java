package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.database.Deadline;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.replication.StepListener;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Terminal;
import java.time.Duration;
import java.util.function.Supplier;

/// Shows a command's progress on standard error, and repeats the command's work after a failover.
/// Not thread-safe.
final class StepReport implements StepListener, AutoCloseable {
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);

  private final Terminal terminal;
  private final Progress progress;
  private Deadline nextLine = Deadline.after(LINE_INTERVAL);
  private boolean begun;

  StepReport(Terminal terminal) {
    this.terminal = terminal;
    this.progress = new Progress(terminal, "rows");
  }

  @Override
  public void step(String description) {
    begun = true;
    progress.clear();
    terminal.report(description);
  }

  @Override
  public void rows(long count, double fraction) {
    progress.at(count, fraction);
    if (!terminal.interactive() && nextLine.hasPassed()) {
      nextLine = Deadline.after(LINE_INTERVAL);
      terminal.report("  %,d rows".formatted(count));
    }
  }

  /// Runs resumable work, and again after each transient failure until those have gone on for a
  /// minute. A failure to connect before the first step is final, so that a wrong address is
  /// reported at once.
  <T> T resuming(Supplier<T> work) {
    Deadline outage = null;
    while (true) {
      Deadline attempt = Deadline.after(RETRY_TIMEOUT);
      try {
        return work.get();
      } catch (MigrationException e) {
        if (!e.isTransient() || (!begun && e.isOfConnection())) {
          throw e;
        }
        if (outage == null || attempt.hasPassed()) {
          outage = Deadline.after(RETRY_TIMEOUT);
          step("trying again after: " + e.reason().lines().findFirst().orElse(""));
        } else if (outage.hasPassed()) {
          throw e;
        }
        outage.pause();
      }
    }
  }

  @Override
  public void close() {
    progress.close();
  }
}
