package io.halcyon.cli.verify;

import io.halcyon.cli.output.Terminal;
import io.halcyon.verify.run.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Shows the progress of a run on standard error, with a line for each event. An interactive
/// terminal gets a status line that is redrawn every second; otherwise a plain line is printed
/// every ten seconds. Thread-safe; the lock is this object.
public final class LiveView implements Watcher {
  private static final long PLAIN_SECONDS = 10;

  private final Terminal terminal;
  private final Duration length;
  private final boolean counts;
  private int drawn;
  private long nextPlainSecond = PLAIN_SECONDS;

  public LiveView(Terminal terminal, Duration length) {
    this(terminal, length, true);
  }

  /// @param counts whether there are workloads, whose operations it counts
  public LiveView(Terminal terminal, Duration length, boolean counts) {
    this.counts = counts;
    this.terminal = terminal;
    this.length = length;
  }

  @Override
  public synchronized void onEvent(Duration at, String what) {
    clear();
    terminal.err().println(String.format(Locale.ROOT, "  %6.1f s  %s", at.toMillis() / 1e3, what));
  }

  @Override
  public synchronized void progress(
      Duration at, long succeeded, long ambiguous, List<String> faults) {
    String state =
        counts
            ? String.format(
                Locale.ROOT,
                "of %d s, %,d operations succeeded, %,d are ambiguous",
                length.toSeconds(),
                succeeded,
                ambiguous)
            : "running";
    String line =
        String.format(
            Locale.ROOT,
            "  %6.1f s  %s%s",
            at.toMillis() / 1e3,
            state,
            faults.isEmpty() ? "" : "; now: " + String.join(", ", faults));
    if (terminal.interactive()) {
      terminal.redraw(line, drawn);
      drawn = line.length();
    } else if (counts && at.toSeconds() >= nextPlainSecond) {
      nextPlainSecond = at.toSeconds() + PLAIN_SECONDS;
      terminal.err().println(line);
    }
  }

  private void clear() {
    if (drawn > 0) {
      terminal.redraw("", drawn);
      drawn = 0;
    }
  }
}
