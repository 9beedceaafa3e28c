package io.halcyon.cli.migrate.database;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Bounds a wait that polls.
public final class Deadline {
  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  private final long startNanos = SystemClock.INSTANCE.monotonicNanos();
  private final Duration limit;

  private Deadline(Duration limit) {
    this.limit = limit;
  }

  public static Deadline after(Duration limit) {
    return new Deadline(limit);
  }

  /// Returns a deadline for a wait that grows with the data, and that only the user ends.
  public static Deadline never() {
    return new Deadline(Duration.ofDays(36_500));
  }

  public Duration elapsed() {
    return Duration.ofNanos(SystemClock.INSTANCE.monotonicNanos() - startNanos);
  }

  public boolean hasPassed() {
    return elapsed().compareTo(limit) >= 0;
  }

  /// Pauses for a twentieth of the wait so far, so that short waits end promptly and long ones cost
  /// few queries.
  public void pause() {
    LockSupport.parkNanos(
        Math.clamp(elapsed().toNanos() / 20, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos()));
    if (Thread.currentThread().isInterrupted()) {
      throw new MigrationException("interrupted; run the command again to resume");
    }
  }

  @Override
  public String toString() {
    return limit.toMillis() % 1000 == 0 ? limit.toSeconds() + " s" : limit.toMillis() + " ms";
  }
}
