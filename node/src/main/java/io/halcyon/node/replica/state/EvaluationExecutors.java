package io.halcyon.node.replica.state;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The executors on which a node evaluates writes.
///
/// A thread switch costs a lone write more than its evaluation does. So a short run of a {@link
/// ShardExecutor} executes on the thread that triggered it: on the event loop at the end of a
/// frame, or on the apply thread, which is idle until the next entry is proposed. Long runs move to
/// the pool.
///
/// @param caller executes a short run, normally on the calling thread
/// @param pool a few platform threads
/// @param reads many platform threads; the only ones here that may wait for the disk
/// @param scheduler executes a short task after a delay
public record EvaluationExecutors(
    Executor caller, Executor pool, Executor reads, Scheduler scheduler) {
  /// A timer. Thread-safe; a task that is scheduled after its shutdown is dropped.
  @FunctionalInterface
  public interface Scheduler {
    void schedule(Runnable task, long delayNanos);
  }

  /// Returns executors whose short runs execute on the calling thread.
  public static EvaluationExecutors onCaller(
      Executor pool, Executor reads, ScheduledExecutorService timer) {
    return new EvaluationExecutors(
        Runnable::run,
        pool,
        reads,
        (task, delayNanos) -> {
          if (!timer.isShutdown()) {
            var _ = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
          }
        });
  }
}
