package io.halcyon.rpc.monitor;

import io.halcyon.core.hlc.StallEstimate;
import io.halcyon.core.hlc.SystemClock;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Keeps the {@link StallEstimate} of this process in the {@link SystemClock}, on one thread that
/// runs while any server of the process does. Thread-safe.
public final class StallMonitor {
  /// The monitor of this process. All servers in it share its CPU.
  public static final StallMonitor INSTANCE = new StallMonitor();

  private static final long SLEEP_NANOS = 130_000_000;

  /// After a stall the thread sleeps only briefly, because a sleep hides the stalls within it.
  private static final long SHORT_SLEEP_NANOS = 5_000_000;

  private static final int SHORT_SLEEPS = 20;

  /// A thread that wakes this late has waited for a core, so a probe is worth its CPU.
  private static final long QUEUED_NANOS_MIN = 1_500_000;

  private static final long PROBE_INTERVAL_NANOS = 2_000_000_000;

  // Guarded by this.
  private int users;
  private @Nullable Thread thread;

  private StallMonitor() {}

  /// Monitors until the returned action has run.
  public synchronized Runnable retain() {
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
      SystemClock.INSTANCE.forgetStalls();
    }
  }

  private void run() {
    StallEstimate estimate = StallEstimate.NONE;
    int shortSleeps = 0;
    long woke = SystemClock.INSTANCE.monotonicNanos();
    long probed = woke;
    while (true) {
      long sleep = shortSleeps > 0 ? SHORT_SLEEP_NANOS : SLEEP_NANOS;
      long due = woke + sleep;
      if (!publish(estimate, due)) {
        return;
      }
      LockSupport.parkNanos(sleep);
      woke = SystemClock.INSTANCE.monotonicNanos();
      estimate = estimate.after(sleep, woke - due);
      shortSleeps =
          woke - due >= StallEstimate.STALL_NANOS_MIN ? SHORT_SLEEPS : Math.max(0, shortSleeps - 1);
      // A process that already knows that it lacks CPU has none to spare.
      if (woke - due >= QUEUED_NANOS_MIN
          && woke - probed >= PROBE_INTERVAL_NANOS
          && SystemClock.INSTANCE.slowdown() == 1
          && publish(estimate, woke + ContentionProbe.ELAPSED_NANOS_MAX)) {
        ContentionProbe probe = ContentionProbe.run(SystemClock.INSTANCE::monotonicNanos);
        estimate =
            estimate
                .after(probe.elapsedNanos() - probe.longestGapNanos(), probe.longestGapNanos())
                .withContention(probe.contention());
        woke = SystemClock.INSTANCE.monotonicNanos();
        probed = woke;
      }
    }
  }

  private synchronized boolean publish(StallEstimate estimate, long dueNanos) {
    boolean wanted = Thread.currentThread().equals(thread);
    if (wanted) {
      SystemClock.INSTANCE.reportStalls(estimate, dueNanos);
    }
    return wanted;
  }
}
