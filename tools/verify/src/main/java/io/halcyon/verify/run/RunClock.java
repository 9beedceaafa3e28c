package io.halcyon.verify.run;

import io.halcyon.core.hlc.PhysicalClock;

/// A clock whose monotonic reading is 0 at the start of a run, so that recorded times are easy to
/// read. Thread-safe.
final class RunClock implements PhysicalClock {
  private final PhysicalClock clock;
  private final long startNanos;

  RunClock(PhysicalClock clock) {
    this.clock = clock;
    this.startNanos = clock.monotonicNanos();
  }

  @Override
  public long millis() {
    return clock.millis();
  }

  @Override
  public long monotonicNanos() {
    return clock.monotonicNanos() - startNanos;
  }
}
