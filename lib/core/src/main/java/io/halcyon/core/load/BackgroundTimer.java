package io.halcyon.core.load;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a periodic task less often while its process lacks CPU. At a fixed rate, background work
/// would take a growing share of a shrinking quota, and repeat the runs that a pause has skipped.
///
/// Ends with its scheduler, or when it is closed. Thread-safe.
public final class BackgroundTimer implements AutoCloseable {
  /// Runs a task once after a delay, on a thread of the caller's.
  @FunctionalInterface
  public interface Scheduler {
    /// @throws RejectedExecutionException if it has stopped
    Future<?> schedule(Runnable task, long delay, TimeUnit unit);
  }

  private final Scheduler scheduler;
  private final long periodNanos;
  private final IntSupplier slowdown;
  private final Runnable task;
  private volatile @Nullable Future<?> next;
  private volatile boolean closed;

  private BackgroundTimer(
      Scheduler scheduler, Duration period, IntSupplier slowdown, Runnable task) {
    this.scheduler = scheduler;
    this.periodNanos = period.toNanos();
    this.slowdown = slowdown;
    this.task = task;
  }

  /// Runs `task` now, and then again a period after each run has ended.
  ///
  /// @param slowdown multiplies the period; see {@link io.halcyon.core.hlc.PhysicalClock#slowdown}
  public static BackgroundTimer start(
      Scheduler scheduler, Duration period, IntSupplier slowdown, Runnable task) {
    BackgroundTimer timer = new BackgroundTimer(scheduler, period, slowdown, task);
    timer.schedule(0);
    return timer;
  }

  private void run() {
    if (!closed) {
      try {
        task.run();
      } finally {
        schedule(periodNanos * slowdown.getAsInt());
      }
    }
  }

  private void schedule(long delayNanos) {
    try {
      next = scheduler.schedule(this::run, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopped) {
      closed = true;
    }
  }

  @Override
  public void close() {
    closed = true;
    Future<?> scheduled = next;
    if (scheduled != null) {
      scheduled.cancel(false);
    }
  }
}
