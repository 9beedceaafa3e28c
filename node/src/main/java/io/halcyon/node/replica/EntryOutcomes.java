package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import java.util.List;

/// Completes a leader's entries once they are applied or lost: clears their in-flight keys,
/// notifies the participant of the outcome, and responds to the writes.
///
/// Thread-safe.
final class EntryOutcomes {
  private final Replica replica;
  private final ReplicaContext context;

  EntryOutcomes(Replica replica, ReplicaContext context) {
    this.replica = replica;
    this.context = context;
  }

  /// Processes the completed entries, in log order.
  void processCompleted(LeaderState state) {
    boolean applied = false;
    for (InFlightEntry entry : state.takeCompleted()) {
      switch (entry.outcome) {
        case Outcome.Applied _ -> {
          applied = true;
          releaseWrites(state, entry, true);
          entry.markDone();
          notifyParticipant(entry);
          respondToEntry(entry);
        }
        case Outcome.Rejected(Failure failure) -> {
          releaseWrites(state, entry, false);
          entry.markDone();
          notifyParticipant(entry);
          entry.writes.forEach(write -> write.fail(failure));
        }
        case Outcome.Unknown(String detail) -> {
          // The entry may still be applied, so its keys stay pending. Only a new term settles its
          // outcome.
          replica.abandonTerm(state);
          entry.markDone();
          entry.writes.forEach(write -> write.fail(new Failure.Ambiguous(detail)));
        }
        case null -> throw new IllegalStateException("completed without outcome");
      }
    }
    if (applied) {
      // The apply thread holds none of the log's locks; a thread that reports a failure may.
      replica.proposer().runInline();
    } else {
      replica.proposer().schedule();
    }
  }

  /// Notifies the participant, unless the entry was evaluated in plain mode.
  private void notifyParticipant(InFlightEntry entry) {
    if (entry.host != null) {
      replica.proposer().onEntryCompleted(entry);
    }
  }

  private void releaseWrites(LeaderState state, InFlightEntry entry, boolean applied) {
    for (PendingWrite write : entry.writes) {
      replica.replicationSpans().record(write.span(), entry);
      for (int stripe : write.stripes()) {
        state.pending.end(stripe, applied ? write.commitTimestamp() : 0);
      }
      if (write.command().isClientRequest()) {
        state.writesById.remove(write.command().id(), write);
      }
    }
  }

  private void respondToEntry(InFlightEntry entry) {
    if (entry.lastTimestamp == 0 || replica.isSystem()) {
      entry.writes.forEach(PendingWrite::respond);
    } else {
      respondAfterFloor(entry.lastTimestamp, entry.session, entry.writes);
    }
  }

  /// Responds once the floor has passed `timestamp` (C2). Writes that began under the liveness
  /// lease, as they do below cluster version 12, fail as ambiguous if that lease has lapsed
  /// meanwhile (C3). The timestamp lease (C4) needs no second check.
  void respondAfterFloor(long timestamp, long session, List<PendingWrite> writes) {
    context
        .floor()
        .whenPassed(
            timestamp,
            () -> {
              if (replica.isSystem() || context.mayRespond(session)) {
                writes.forEach(PendingWrite::respond);
              } else {
                Failure failure =
                    new Failure.Ambiguous(
                        "the write is committed, but the node lost its liveness lease before it"
                            + " could say so");
                writes.forEach(write -> write.fail(failure));
              }
            });
  }
}
