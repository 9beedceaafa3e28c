package io.halcyon.raftstorage.ratis.rpc;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Runs whatever changes a follower's or candidate's log, term or vote in order, one thread at a
/// time (docs/internals/raft-and-ratis.md#order-of-appends-and-votes).
///
/// Ratis checks an append's term under the group's lock but appends to the log outside of it, so a
/// vote or another append could come between. A thread that finds the serializer free proceeds
/// inline. While any task is queued or running, later ones are queued behind it. Thread-safe. The
/// queue is bounded by the transport's limit on requests in progress.
///
/// Without its workaround for Ratis, these tests fail:
/// - `TermOrderTest#eachPairIsOrderedWhereverTheFirstIsHeld`
/// - `TermOrderTest#theDiskWriteOfAVoteDoesNotBlockTheEventLoop`
final class ReplicaSerializer {
  private final Executor executor;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean running;
  private volatile @Nullable DurableAppendGuard guard;

  ReplicaSerializer(Executor executor) {
    this.executor = executor;
  }

  /// Returns the guard of the group's replica as last seen. The replica may have been closed since.
  @Nullable DurableAppendGuard guard() {
    return guard;
  }

  /// Returns the guard of a division, and creates a new one if the replica has been reopened. Only
  /// the holder may call this.
  DurableAppendGuard guard(RaftServer.Division current) {
    DurableAppendGuard known = guard;
    if (known == null || !known.division().equals(current)) {
      known = new DurableAppendGuard(current);
      guard = known;
    }
    return known;
  }

  /// Acquires the serializer if it is free. On success, {@link #leave} must follow.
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
