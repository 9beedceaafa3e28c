package io.halcyon.router.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.rpc.CallGuard;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A serial executor. If it is idle, a task runs on the calling thread, so an uncontended
/// transaction never waits for another thread. Otherwise the task is queued for the thread that is
/// already running tasks. A task submitted by another task runs after it, never nested inside it.
///
/// Its users bound the queue: one task for each in-flight response and each admitted request.
/// Thread-safe; never blocks.
public final class Strand {

  /// That of the call that began the transaction, whichever thread runs its steps.
  private final CallGuard guard = CallGuard.current();

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(2);

  @GuardedBy("lock")
  private boolean running;

  private volatile @Nullable Executor workers;

  /// Sets the executor for tasks that would otherwise run on an event loop. The tasks of a large
  /// transaction are slow or wait for the disk.
  ///
  /// @param to starts virtual threads; null to use the calling thread again
  void offload(@Nullable Executor to) {
    workers = to;
  }

  public void execute(Runnable task) {
    synchronized (lock) {
      if (running) {
        tasks.add(task);
        return;
      }
      running = true;
    }
    drain(task);
  }

  private void drain(Runnable first) {
    Runnable next = first;
    while (next != null) {
      Executor to = workers;
      if (to != null && !Thread.currentThread().isVirtual()) {
        Runnable handedOver = next;
        to.execute(() -> drain(handedOver));
        return;
      }
      guard.run(next);
      next = next();
    }
  }

  private @Nullable Runnable next() {
    synchronized (lock) {
      Runnable next = tasks.poll();
      running = next != null;
      return next;
    }
  }
}
