package io.halcyon.raftstorage.ratis.rpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Lets one thread at a time hand appends and snapshot notices of one group to Ratis, in order.
///
/// Ratis checks an append's term under the group's lock but appends to the log outside of it; two
/// at once could interleave. So whoever finds the lane free may go ahead on its own thread, and
/// while anything is queued or running, later messages queue up behind it. Thread-safe; what is
/// queued is bounded by the transport's bound on requests in progress.
final class Lane {
  private final Executor executor;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean running;
  private volatile @Nullable Confirmations replica;

  Lane(Executor executor) {
    this.executor = executor;
  }

  /// Returns the group's replica as last seen; it may have been closed since.
  @Nullable Confirmations replica() {
    return replica;
  }

  /// Returns the replica of a division: another one once it has been opened anew. For the holder.
  Confirmations replica(RaftServer.Division current) {
    Confirmations known = replica;
    if (known == null || !known.division().equals(current)) {
      known = new Confirmations(current);
      replica = known;
    }
    return known;
  }

  /// Takes the lane if it is free; then {@link #leave} must follow.
  synchronized boolean tryEnter() {
    if (running) {
      return false;
    }
    running = true;
    return true;
  }

  void leave() {
    synchronized (this) {
      if (tasks.isEmpty()) {
        running = false;
        return;
      }
    }
    executor.execute(this::drain);
  }

  void submit(Runnable task) {
    synchronized (this) {
      tasks.add(task);
      if (running) {
        return;
      }
      running = true;
    }
    executor.execute(this::drain);
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable task = tasks.poll();
    running = task != null;
    return task;
  }
}
