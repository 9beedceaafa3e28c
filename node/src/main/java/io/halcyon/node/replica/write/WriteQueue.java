package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The writes that wait for evaluation at a shard, in arrival order, under the limits of {@link
/// Backlog}.
///
/// Owned by the shard's executor, unless a method states otherwise.
public final class WriteQueue {
  /// With more queued writes than this, evaluation runs on the pool instead of the caller's thread.
  private static final int INLINE_OPS_MAX = 256;

  private final ReplicaRole role;
  private final HlcClock clock;
  private final ReplicaMetrics metrics;
  private final ShardExecutor executor;
  private final Backlog backlog;
  private final ConcurrentLinkedQueue<PendingWrite> queue = new ConcurrentLinkedQueue<>();

  public WriteQueue(
      ReplicaRole role,
      HlcClock clock,
      ReplicaMetrics metrics,
      ShardExecutor executor,
      Backlog backlog) {
    this.role = role;
    this.clock = clock;
    this.metrics = metrics;
    this.executor = executor;
    this.backlog = backlog;
  }

  /// Queues a write. The caller then schedules a run, or calls {@link #startEvaluation}. Callable
  /// from any thread.
  public void submit(PendingWrite write) {
    if (role.problem() != null) {
      write.fail(role.notLeader());
      return;
    }
    if (write.command() instanceof Command.Confirm) {
      // New terms and reads depend on these no-ops, and there are only ever a few.
      backlog.admitUnconditionally(write.bytes());
      queue.add(write);
      return;
    }
    // Reads and token moves depend on internal writes, so those are never rejected for their
    // deadline.
    Failure refused =
        backlog.admit(
            write.bytes(),
            () ->
                write.command().isClientRequest()
                    ? write.deadlineNanos() - clock.physical().monotonicNanos()
                    : Long.MAX_VALUE);
    if (refused != null) {
      metrics.shed();
      write.fail(refused);
      return;
    }
    queue.add(write);
  }

  /// Starts a run, on the calling thread if few writes are queued. Callable from any thread that
  /// holds no lock.
  public void startEvaluation() {
    if (backlog.ops() <= INLINE_OPS_MAX) {
      executor.runInline();
    } else {
      executor.schedule();
    }
  }

  public boolean isEmpty() {
    return queue.isEmpty();
  }

  public int size() {
    return backlog.ops();
  }

  /// Returns the oldest write; null if there is none.
  public @Nullable PendingWrite peek() {
    return queue.peek();
  }

  /// Removes the write that {@link #peek} has returned.
  public void remove() {
    backlog.release(queue.remove().bytes());
  }

  /// Removes and returns the no-ops, which need no participant.
  public List<PendingWrite> takeConfirmations() {
    List<PendingWrite> taken = new ArrayList<>();
    queue.removeIf(write -> write.command() instanceof Command.Confirm && taken.add(write));
    taken.forEach(write -> backlog.release(write.bytes()));
    return taken;
  }
}
