package io.halcyon.core.hlc;

/// The machine's clock: the only class that reads time.
public final class SystemClock implements PhysicalClock {
  public static final SystemClock INSTANCE = new SystemClock();

  private final StallMonitor stalls = new StallMonitor(this);

  private SystemClock() {}

  /// Measures this process's stalls until the returned action has run. A server calls this; without
  /// it, the process counts as healthy.
  public Runnable monitorStalls() {
    return stalls.retain();
  }

  @Override
  public long millis() {
    return System.currentTimeMillis();
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public int slowdown() {
    return stalls.slowdown();
  }

  @Override
  public long stretch(long timeoutNanos) {
    return stalls.stretch(timeoutNanos);
  }
}
