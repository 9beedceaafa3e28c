package io.halcyon.node.replica.evaluation;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.replica.state.EvaluationExecutors;
import java.util.concurrent.atomic.AtomicBoolean;

/// Times the participant's ticks. A tick is delivered by a run of the shard's executor, which owns
/// this object.
public final class TickTimer {
  private static final long NONE = Long.MAX_VALUE;

  private final PhysicalClock clock;
  private final EvaluationExecutors.Scheduler scheduler;
  private final Runnable flush;
  // Set by the timer's thread.
  private final AtomicBoolean due = new AtomicBoolean();
  private long nextNanos = NONE;

  /// @param flush starts a run of the shard's executor
  public TickTimer(PhysicalClock clock, EvaluationExecutors.Scheduler scheduler, Runnable flush) {
    this.clock = clock;
    this.scheduler = scheduler;
    this.flush = flush;
  }

  /// Schedules a tick, unless an earlier one is scheduled.
  void schedule(long delayNanos) {
    long at = clock.monotonicNanos() + delayNanos;
    if (nextNanos == NONE || at - nextNanos < 0) {
      nextNanos = at;
      scheduler.schedule(
          () -> {
            due.set(true);
            flush.run();
          },
          delayNanos);
    }
  }

  /// Returns whether a tick is due, and consumes it.
  boolean takeDue() {
    boolean taken = due.compareAndSet(true, false);
    if (taken) {
      reset();
    }
    return taken;
  }

  /// Lets the next {@link #schedule} ignore the ticks that were scheduled so far.
  void reset() {
    nextNanos = NONE;
  }
}
