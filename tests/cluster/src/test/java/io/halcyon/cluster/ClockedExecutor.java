package io.halcyon.cluster;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs tasks on another executor, and times their delays by a [TestClock]. Thread-safe.
final class ClockedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
  private final ExecutorService executor;
  private final TestClock clock;
  private final PendingTasks pending;

  ClockedExecutor(ExecutorService executor, TestClock clock, PendingTasks pending) {
    this.executor = executor;
    this.clock = clock;
    this.pending = pending;
  }

  @Override
  public void execute(Runnable task) {
    pending.execute(executor, task);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    if (isShutdown()) {
      throw new RejectedExecutionException("the executor has stopped");
    }
    Scheduled<V> future = new Scheduled<>(task);
    future.timer = clock.schedule(unit.toNanos(delay), future::handOver);
    return future;
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long delay, long period, TimeUnit unit) {
    throw new UnsupportedOperationException("periodic work uses BackgroundTimer");
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long delay, long pause, TimeUnit unit) {
    throw new UnsupportedOperationException("periodic work uses BackgroundTimer");
  }

  private final class Scheduled<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private volatile TestClock.@Nullable Timer timer;

    Scheduled(Callable<V> task) {
      super(task);
    }

    void handOver() {
      try {
        execute(this);
      } catch (RejectedExecutionException _) {
        var _ = super.cancel(false);
      }
    }

    @Override
    public boolean cancel(boolean interrupt) {
      clock.cancel(Objects.requireNonNull(timer));
      return super.cancel(false);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      long left = Objects.requireNonNull(timer).dueNanos() - clock.monotonicNanos();
      return unit.convert(left, TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }

  @Override
  public void shutdown() {
    executor.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    return executor.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return executor.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return executor.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return executor.awaitTermination(timeout, unit);
  }
}
