package io.halcyon.node.replica.host;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.ownership.LockHandoverDriver;
import io.halcyon.node.replica.ownership.OwnershipChanges;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.node.replica.write.WriteQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop that a shard's executor runs. Each step does the most urgent work of the leader:
///
/// 1. the term's first entry, which everything else waits for (C1);
/// 2. a handover of locks ({@link LockHandoverDriver}), which excludes all other evaluation;
/// 3. an ownership change ({@link OwnershipChanges}), which needs an entry of its own;
/// 4. the queued requests, which the participant evaluates ({@link CurrentParticipant}).
///
/// On a replica that does not lead, it fails the queued requests.
///
/// Owned by the shard's executor.
final class EvaluationLoop {
  private static final Logger log = LoggerFactory.getLogger(EvaluationLoop.class);

  private final ReplicaRole role;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;
  private final ParticipantCallQueue callQueue;
  private final EntryProposer entries;
  private final CurrentParticipant participant;
  private final OwnershipChanges ownershipChanges;
  private final LockHandoverDriver handovers;

  EvaluationLoop(
      ReplicaRole role,
      ShardExecutor executor,
      WriteQueue writeQueue,
      ParticipantCallQueue callQueue,
      EntryProposer entries,
      CurrentParticipant participant,
      OwnershipChanges ownershipChanges,
      LockHandoverDriver handovers) {
    this.role = role;
    this.executor = executor;
    this.writeQueue = writeQueue;
    this.callQueue = callQueue;
    this.entries = entries;
    this.participant = participant;
    this.ownershipChanges = ownershipChanges;
    this.handovers = handovers;
  }

  /// Executes one step of a run, and returns whether there may be more work.
  boolean step() {
    try {
      return evaluateSome();
    } catch (HalcyonException e) {
      onStoreFailure(e.failure());
    } catch (InvariantViolation e) {
      role.onStoreFailure(new Failure.Internal("invariant violated: " + e.getMessage()));
    } catch (RuntimeException | Error e) {
      // The run's outermost handler: a bug stops the replica instead of leaving its queue stuck.
      log.atError().setCause(e).addKeyValue("shard", role.shard()).log("evaluation failed");
      role.onStoreFailure(new Failure.Internal("evaluation failed: " + e));
    }
    return false;
  }

  /// Handles a store failure. A store that is being closed or replaced is not a fault; the term has
  /// ended then.
  private void onStoreFailure(Failure failure) {
    if (failure instanceof Failure.Unavailable) {
      failAll(role.leader(), failure);
    } else {
      role.onStoreFailure(failure);
    }
  }

  private boolean evaluateSome() {
    LeaderState leader = role.leader();
    participant.switchTerm(leader);
    handovers.switchTerm(leader);
    if (leader == null) {
      failAll(null, role.notLeader());
      return false;
    }
    // Read first: only an entry in flight can make the term ready or change the ownership.
    boolean noneInFlight = leader.inFlightCount() == 0;
    if (!role.isBoundReady()) {
      if (noneInFlight) {
        proposeFirstEntry(leader);
      }
      return false;
    }
    if (handovers.isPending()) {
      if (!noneInFlight || !participant.drain()) {
        return false;
      }
      return !executor.ensureOnPool() || handovers.step(leader);
    }
    if (ownershipChanges.proposeNext(leader)) {
      return false;
    }
    if (handovers.isPending()) {
      return true; // an ownership change has just been applied
    }
    return participant.evaluate(leader);
  }

  private void proposeFirstEntry(LeaderState leader) {
    List<PendingWrite> confirmations = writeQueue.takeConfirmations();
    if (!confirmations.isEmpty()) {
      InFlightEntry entry = entries.beginEntry(leader);
      confirmations.forEach(entry::add);
      var _ = entries.beginEffects(leader);
      entries.propose(leader, entry, participant);
    }
  }

  /// @param seen the leader state at the time of the failure
  private void failAll(@Nullable LeaderState seen, Failure failure) {
    participant.stop(failure);
    ownershipChanges.failAll(failure);
    handovers.failAll(failure);
    callQueue.failAll(failure);
    PendingWrite write;
    while ((write = writeQueue.peek()) != null) {
      if (role.leader() != seen) {
        // This may be the first write of a term that has just begun; a run for it follows.
        return;
      }
      writeQueue.remove();
      write.fail(failure);
    }
  }
}
