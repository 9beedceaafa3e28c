package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import java.util.Queue;

/// Completes a leader's entries once they are applied or lost: notifies the participant of the
/// outcome, and responds to the keyless writes.
///
/// Thread-safe.
public final class EntryOutcomes {
  private final ReplicaRole role;
  private final ReplicationSpans replicationSpans;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;

  public EntryOutcomes(
      ReplicaRole role,
      ReplicationSpans replicationSpans,
      ShardExecutor executor,
      WriteQueue writeQueue) {
    this.role = role;
    this.replicationSpans = replicationSpans;
    this.executor = executor;
    this.writeQueue = writeQueue;
  }

  /// Processes the completed entries, in log order.
  void processCompleted(LeaderState state) {
    boolean applied = false;
    for (InFlightEntry entry : state.takeCompleted()) {
      switch (entry.outcome) {
        case Outcome.Applied _ -> {
          applied = true;
          recordSpans(entry);
          entry.markDone();
          notifyParticipant(entry);
          entry.writes.forEach(PendingWrite::respond);
        }
        case Outcome.Rejected(Failure failure) -> {
          recordSpans(entry);
          entry.markDone();
          notifyParticipant(entry);
          entry.writes.forEach(write -> write.fail(failure));
        }
        case Outcome.Unknown(String detail) -> {
          // The entry may still be applied, so its keys stay in flight. Only a new term settles its
          // outcome.
          role.abandonTerm(state);
          entry.markDone();
          entry.writes.forEach(write -> write.fail(new Failure.Ambiguous(detail)));
        }
        case null -> throw new IllegalStateException("completed without outcome");
      }
    }
    if (applied) {
      // The apply thread holds none of the log's locks; a thread that reports a failure may.
      writeQueue.startEvaluation();
    } else {
      executor.schedule();
    }
  }

  /// Notifies the participant, if the entry is one of its own.
  private void notifyParticipant(InFlightEntry entry) {
    Queue<InFlightEntry> completions = entry.completionQueue;
    if (completions != null) {
      completions.add(entry);
    }
  }

  private void recordSpans(InFlightEntry entry) {
    entry.writes.forEach(write -> replicationSpans.record(write.span(), entry));
  }
}
