package io.halcyon.cli.sql;

import io.halcyon.cli.output.Terminal;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Shows the elapsed time and row count of a running statement. A separate thread draws it on
/// standard error, and it is erased before any output. It is shown only on an interactive terminal.
final class StatementProgress implements AutoCloseable {
  private static final long FIRST_MILLIS = 1_000;
  private static final long REDRAW_MILLIS = 200;

  private final Terminal terminal;
  private final long start = SystemClock.INSTANCE.monotonicNanos();
  private final AtomicLong rows = new AtomicLong();
  private final CountDownLatch over = new CountDownLatch(1);
  private final Object drawing = new Object();
  private int drawn;
  private boolean hidden;

  StatementProgress(Terminal terminal) {
    this.terminal = terminal;
    if (terminal.interactive()) {
      Thread.ofVirtual().name("halcyon-sql-running").start(this::draw);
    }
  }

  void rows(long count) {
    rows.set(count);
  }

  Duration elapsed() {
    return Duration.ofNanos(SystemClock.INSTANCE.monotonicNanos() - start);
  }

  private void draw() {
    try {
      boolean ended = over.await(FIRST_MILLIS, TimeUnit.MILLISECONDS);
      while (!ended) {
        synchronized (drawing) {
          if (!hidden) {
            String line =
                "  running for %d s%s (Ctrl-C cancels)"
                    .formatted(
                        elapsed().toSeconds(),
                        rows.get() == 0 ? "" : ", %,d rows".formatted(rows.get()));
            terminal.redraw(line, drawn);
            drawn = line.length();
          }
        }
        ended = over.await(REDRAW_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Erases the line permanently, because output is about to be printed.
  void hide() {
    synchronized (drawing) {
      hidden = true;
      if (drawn > 0) {
        terminal.redraw("", drawn);
        drawn = 0;
      }
    }
  }

  @Override
  public void close() {
    over.countDown();
    hide();
  }
}
