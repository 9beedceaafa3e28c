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

  /// Returns {@link #wallMillis} in microseconds, as precisely as this clock can.
  default long wallMicros() {
    return wallMillis() * 1_000;
  }

  /// Returns a reading in nanoseconds that never decreases within one process. Only differences are
  /// meaningful. Leases are timed with this clock.
  long monotonicNanos();

  /// Returns how many times slower than usual this process has run in the last seconds, because it
  /// lacked CPU. It is 1 on a healthy machine, also after a single pause. Periodic background work
  /// multiplies its period by it.
  default int slowdown() {
    return 1;
  }

  /// Returns whether the {@link #slowdown} is so great that optional work should wait.
  default boolean lacksCpu() {
    return slowdown() >= 4;
  }

  /// Returns a timeout for detecting a failure, lengthened by this process's recent slowdown and
  /// pauses, for which it must not blame others. It is unchanged on a healthy machine.
  ///
  /// A lease must never be stretched: its holder and its grantor have to agree on its length.
  default long stretch(long timeoutNanos) {
    return timeoutNanos;
  }
}
