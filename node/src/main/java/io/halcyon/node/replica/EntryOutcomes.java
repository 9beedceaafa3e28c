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
  private final Serving serving;

  EntryOutcomes(Replica replica, Serving serving) {
    this.replica = replica;
    this.serving = serving;
  }

  /// Processes the completed entries, in log order.
  void completed(LeaderState state) {
    boolean applied = false;
    for (InFlightEntry entry : state.takeCompleted()) {
      switch (entry.outcome) {
        case Outcome.Applied _ -> {
          applied = true;
          finish(state, entry, true);
          entry.done();
          landed(entry);
          answerEntry(entry);
        }
        case Outcome.Rejected(Failure failure) -> {
          finish(state, entry, false);
          entry.done();
          landed(entry);
          entry.writes.forEach(write -> write.fail(failure));
        }
        case Outcome.Unknown(String detail) -> {
          // The entry may still be applied, so its keys stay pending. Only a new term settles its
          // outcome.
          replica.distrust(state);
          entry.done();
          entry.writes.forEach(write -> write.fail(new Failure.Ambiguous(detail)));
        }
        case null -> throw new IllegalStateException("completed without outcome");
      }
    }
    if (applied) {
      // The apply thread holds none of the log's locks; a thread that reports a failure may.
      replica.proposer().kickHere();
    } else {
      replica.proposer().kick();
    }
  }

  /// Notifies the participant, unless the entry was evaluated in plain mode.
  private void landed(InFlightEntry entry) {
    if (entry.host != null) {
      replica.proposer().landed(entry);
    }
  }

  private void finish(LeaderState state, InFlightEntry entry, boolean applied) {
    for (PendingWrite write : entry.writes) {
      replica.replicationSpans().record(write.span(), entry);
      for (int stripe : write.stripes()) {
        state.pending.end(stripe, applied ? write.commitTimestamp() : 0);
      }
      if (write.command().serves()) {
        state.writesById.remove(write.command().id(), write);
      }
    }
  }

  private void answerEntry(InFlightEntry entry) {
    if (entry.lastTimestamp == 0 || replica.isSystem()) {
      entry.writes.forEach(PendingWrite::answer);
    } else {
      answerWhenPassed(entry.lastTimestamp, entry.session, entry.writes);
    }
  }

  /// Responds once the floor has passed `timestamp` (C2). Writes that began under the liveness
  /// lease, as they do below cluster version 12, fail as ambiguous if that lease has lapsed
  /// meanwhile (C3). The timestamp lease (C4) needs no second check.
  void answerWhenPassed(long timestamp, long session, List<PendingWrite> writes) {
    serving
        .floor()
        .whenPassed(
            timestamp,
            () -> {
              if (replica.isSystem() || serving.mayAnswer(session)) {
                writes.forEach(PendingWrite::answer);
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
