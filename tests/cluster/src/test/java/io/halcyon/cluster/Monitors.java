package io.halcyon.cluster;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Waits on monitors, with a limit that only a hung test reaches.
final class Monitors {
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Monitors() {}

  /// @param monitor held by the caller, and notified when the condition may have changed
  static void await(Object monitor, String what, BooleanSupplier condition) {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + TIMEOUT.toNanos();
    try {
      while (!condition.getAsBoolean()) {
        long left = deadline - SystemClock.INSTANCE.monotonicNanos();
        if (left <= 0) {
          throw new AssertionError("timed out waiting for " + what);
        }
        TimeUnit.NANOSECONDS.timedWait(monitor, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + what, e);
    }
  }
}
