package io.halcyon.cluster;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/// Counts the tasks that are queued or running on the nodes' thread and the routers' event loops.
/// Thread-safe.
final class PendingTasks {
  private int count;
  private volatile Predicate<Runnable> taker = _ -> false;

  /// Offers all later tasks to `taker` first. Those that it takes are not counted.
  void offerTo(Predicate<Runnable> taker) {
    this.taker = taker;
  }

  /// @throws RejectedExecutionException if the executor has stopped
  void execute(Executor executor, Runnable task) {
    if (taker.test(task)) {
      return;
    }
    add(1);
    try {
      executor.execute(() -> {
        try {
          task.run();
        } finally {
          add(-1);
        }
      });
    } catch (RejectedExecutionException e) {
      add(-1);
      throw e;
    }
  }

  private synchronized void add(int tasks) {
    count += tasks;
    if (count == 0) {
      notifyAll();
    }
  }

  synchronized void awaitNone() {
    Monitors.await(this, "the cluster to settle", () -> count == 0);
  }
}
