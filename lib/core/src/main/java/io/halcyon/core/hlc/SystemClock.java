package io.halcyon.core.hlc;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The machine's clock: the only class that reads time.
public final class SystemClock implements PhysicalClock {
  public static final SystemClock INSTANCE = new SystemClock();

  private record Stalls(StallEstimate estimate, long dueNanos) {}

  private volatile @Nullable Stalls stalls;

  private SystemClock() {}

  /// Records what a server's monitor has measured. Without a report the process counts as healthy.
  ///
  /// @param dueNanos when the next report is due. Any time beyond that counts as a stall, because
  ///   other threads may wake from a pause before the monitor does
  public void reportStalls(StallEstimate estimate, long dueNanos) {
    stalls = new Stalls(estimate, dueNanos);
  }

  /// Records that no more reports will come.
  public void forgetStalls() {
    stalls = null;
  }

  @Override
  public long millis() {
    return System.currentTimeMillis();
  }

  @Override
  public long wallMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public int slowdown() {
    Stalls known = stalls;
    return known == null ? 1 : known.estimate().slowdown();
  }

  @Override
  public long stretch(long timeoutNanos) {
    Stalls known = stalls;
    return known == null
        ? timeoutNanos
        : known.estimate().stretch(timeoutNanos, monotonicNanos() - known.dueNanos());
  }
}
