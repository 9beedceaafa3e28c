package io.halcyon.core.hlc;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Keeps the {@link StallEstimate} of this process, on one thread that runs while any server of the
/// process does. Thread-safe.
final class StallMonitor {
  private static final long SLEEP_NANOS = 130_000_000;

  /// After a stall the thread sleeps only briefly, because a sleep hides the stalls within it.
  private static final long SHORT_SLEEP_NANOS = 5_000_000;

  private static final int SHORT_SLEEPS = 20;

  /// @param dueNanos when the thread should wake
  private record State(StallEstimate estimate, long dueNanos) {}

  private final PhysicalClock clock;
  private volatile @Nullable State state;

  // Guarded by this.
  private int users;
  private @Nullable Thread thread;

  StallMonitor(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Monitors until the returned action has run.
  synchronized Runnable retain() {
    if (users++ == 0) {
      Thread started = new Thread(this::run, "halcyon-stall-monitor");
      started.setDaemon(true);
      thread = started;
      started.start();
    }
    AtomicBoolean released = new AtomicBoolean();
    return () -> {
      if (released.compareAndSet(false, true)) {
        release();
      }
    };
  }

  private synchronized void release() {
    if (--users == 0) {
      LockSupport.unpark(thread);
      thread = null;
      state = null;
    }
  }

  private void run() {
    StallEstimate estimate = StallEstimate.NONE;
    int shortSleeps = 0;
    long woke = clock.monotonicNanos();
    while (true) {
      long sleep = shortSleeps > 0 ? SHORT_SLEEP_NANOS : SLEEP_NANOS;
      long due = woke + sleep;
      if (!publish(new State(estimate, due))) {
        return;
      }
      LockSupport.parkNanos(sleep);
      woke = clock.monotonicNanos();
      estimate = estimate.after(sleep, woke - due);
      shortSleeps =
          woke - due >= StallEstimate.STALL_NANOS_MIN ? SHORT_SLEEPS : Math.max(0, shortSleeps - 1);
    }
  }

  private synchronized boolean publish(State next) {
    boolean wanted = Thread.currentThread().equals(thread);
    if (wanted) {
      state = next;
    }
    return wanted;
  }

  int slowdown() {
    State known = state;
    return known == null ? 1 : known.estimate().slowdown();
  }

  /// Counts a pause that has just ended too, since other threads may wake before the monitor's.
  long stretch(long timeoutNanos) {
    State known = state;
    return known == null
        ? timeoutNanos
        : known.estimate().stretch(timeoutNanos, clock.monotonicNanos() - known.dueNanos());
  }
}
