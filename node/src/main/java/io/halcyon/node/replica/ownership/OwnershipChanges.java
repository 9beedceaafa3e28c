package io.halcyon.node.replica.ownership;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.OwnershipChange;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.node.replica.write.WritePreconditions;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Queues a shard's ownership changes, and evaluates each in isolation. Everything that was
/// evaluated under the old ownership is applied first, and nothing else is evaluated until the
/// change is applied.
///
/// Owned by the shard's executor, except for {@link #submit}.
public final class OwnershipChanges {
  private final ReplicaRole role;
  private final ShardExecutor executor;
  private final InternalWrites internalWrites;
  private final WritePreconditions preconditions;
  private final EntryProposer entries;
  private final CurrentParticipant participant;

  private final ConcurrentLinkedQueue<PendingWrite> queue = new ConcurrentLinkedQueue<>();
  private @Nullable InFlightEntry proposed;

  public OwnershipChanges(
      ReplicaRole role,
      ShardExecutor executor,
      InternalWrites internalWrites,
      WritePreconditions preconditions,
      EntryProposer entries,
      CurrentParticipant participant) {
    this.role = role;
    this.executor = executor;
    this.internalWrites = internalWrites;
    this.preconditions = preconditions;
    this.entries = entries;
    this.participant = participant;
  }

  /// Queues a change of the shard's ownership or its import session. Callable from any thread.
  ///
  /// @return whether the change was allowed and committed
  public CompletableFuture<Boolean> submit(OwnershipChange change) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    PendingWrite write = internalWrites.newWrite(new Command.ChangeOwnership(change), done);
    if (role.problem() == null) {
      queue.add(write);
    } else {
      write.fail(role.notLeader());
    }
    executor.schedule();
    return done;
  }

  /// Proposes the next queued change, if no entry is in flight.
  ///
  /// @return whether all other evaluation must wait; the completion of an entry in flight triggers
  ///   the next call
  public boolean proposeNext(LeaderState leader) {
    InFlightEntry before = proposed;
    if (before != null && before.outcome == null && leader.inFlightCount() > 0) {
      return true;
    }
    proposed = null;
    PendingWrite write;
    while ((write = queue.peek()) != null && role.isBoundReady()) {
      if (leader.inFlightCount() > 0 || !participant.drain()) {
        return true;
      }
      queue.remove();
      EntryWriter writer = entries.beginEffects(leader);
      Failure refused = preconditions.checkQueued(write, leader.term);
      if (refused == null) {
        refused = ((Command.ChangeOwnership) write.command()).change().write(writer);
      }
      if (refused == null) {
        InFlightEntry entry = entries.newEntry();

        entry.add(write);
        proposed = entry;
        leader.begin(entry);
        entries.propose(leader, entry, participant);
        return true;
      }
      write.fail(refused);
    }
    return false;
  }

  public void failAll(Failure failure) {
    proposed = null;
    PendingWrite write;
    while ((write = queue.poll()) != null) {
      write.fail(failure);
    }
  }
}
