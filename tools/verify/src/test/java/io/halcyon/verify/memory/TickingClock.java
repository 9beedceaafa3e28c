package io.halcyon.verify.memory;

import io.halcyon.core.hlc.PhysicalClock;
import java.util.concurrent.atomic.AtomicLong;

/// A clock that goes on by a step, normally a microsecond, whenever it is read.
public final class TickingClock implements PhysicalClock {
  private final AtomicLong nanos = new AtomicLong();
  private final long stepNanos;

  public TickingClock() {
    this(1_000);
  }

  public TickingClock(long stepNanos) {
    this.stepNanos = stepNanos;
  }

  @Override
  public long millis() {
    return nanos.get() / 1_000_000;
  }

  @Override
  public long monotonicNanos() {
    return nanos.addAndGet(stepNanos);
  }
}
