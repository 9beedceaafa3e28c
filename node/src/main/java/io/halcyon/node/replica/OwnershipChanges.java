package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Queues a shard's ownership changes, and evaluates each in isolation. Everything that was
/// evaluated under the old ownership is applied first, and nothing else is evaluated until the
/// change is applied.
///
/// Owned by the shard's executor, except for {@link #add}.
final class OwnershipChanges {
  private final Replica replica;
  private final ReplicaContext context;
  private final WritePreconditions preconditions;
  private final ConcurrentLinkedQueue<PendingWrite> queue = new ConcurrentLinkedQueue<>();
  private @Nullable InFlightEntry proposed;

  OwnershipChanges(Replica replica, ReplicaContext context, WritePreconditions preconditions) {
    this.replica = replica;
    this.context = context;
    this.preconditions = preconditions;
  }

  /// Queues a change. The caller then schedules a run. Callable from any thread.
  void add(PendingWrite write) {
    queue.add(write);
  }

  /// Proposes the next queued change, if no entry is in flight.
  ///
  /// @return whether all other evaluation must wait; the completion of an entry in flight triggers
  ///   the next call
  boolean proposeNext(
      LeaderState leader, EntryWriter writer, BiConsumer<LeaderState, InFlightEntry> propose) {
    InFlightEntry before = proposed;
    if (before != null && before.outcome == null && leader.inFlightCount() > 0) {
      return true;
    }
    proposed = null;
    PendingWrite write;
    while ((write = queue.peek()) != null && replica.bound().isReady()) {
      if (leader.inFlightCount() > 0) {
        return true;
      }
      queue.remove();
      writer.begin(leader.term);
      Failure refused = preconditions.checkQueued(write, leader.term);
      if (refused == null) {
        refused =
            ((Command.ChangeOwnership) write.command())
                .change()
                .write(replica.tokenOwnership(), writer);
      }
      if (refused == null) {
        InFlightEntry entry = new InFlightEntry(context.lease().session(), context.clock().peek());
        write.setResult(0, Evaluator.NOTHING);
        entry.add(write);
        proposed = entry;
        leader.begin(entry);
        propose.accept(leader, entry);
        return true;
      }
      write.fail(refused);
    }
    return false;
  }

  void failAll(Failure failure) {
    proposed = null;
    PendingWrite write;
    while ((write = queue.poll()) != null) {
      write.fail(failure);
    }
  }
}
