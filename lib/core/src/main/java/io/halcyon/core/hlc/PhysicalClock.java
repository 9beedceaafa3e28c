package io.halcyon.core.hlc;

/// The physical clock, injected so that tests and chaos runs can skew, freeze and jump it.
public interface PhysicalClock {
  /// Returns milliseconds since 1970-01-01 UTC. The value may decrease.
  long millis();

  /// Returns the time that users expect, for `now()` and the like. It differs from {@link #millis}
  /// only while a {@link GuardedClock} has yet to follow a step of the whole cluster's wall clocks.
  default long wallMillis() {
    return millis();
  }

  /// Returns a reading in nanoseconds that never decreases within one process. Only differences are
  /// meaningful. Leases are timed with this clock.
  long monotonicNanos();
}
