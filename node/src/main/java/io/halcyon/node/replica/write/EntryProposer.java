package io.halcyon.node.replica.write;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.txn.bound.LogBound;

/// Builds a leader's log entries one at a time, and proposes them with their bound (C1) and closed
/// timestamp. Each entry's outcome goes to {@link EntryOutcomes}.
///
/// Owned by the shard's executor.
public final class EntryProposer {
  /// Chooses the closed timestamps of entries.
  public interface ClosedTimestampSource {
    /// Returns a timestamp at or below which this leader writes nothing after the entry that is
    /// being proposed.
    ///
    /// @param latest the clock after the entry's evaluation
    long closedTimestamp(long latest);
  }

  private final ReplicaRole role;
  private final LogHandle logHandle;
  private final LogBound bound;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final ReplicaMetrics metrics;
  private final GroupCommitPacer pacer;
  private final EntryOutcomes outcomes;
  private final EntryWriter writer = new EntryWriter();

  public EntryProposer(
      ReplicaRole role,
      LogHandle logHandle,
      LogBound bound,
      HlcClock clock,
      FloorKeeper floor,
      ReplicaMetrics metrics,
      GroupCommitPacer pacer,
      EntryOutcomes outcomes) {
    this.role = role;
    this.logHandle = logHandle;
    this.bound = bound;
    this.clock = clock;
    this.floor = floor;
    this.metrics = metrics;
    this.pacer = pacer;
    this.outcomes = outcomes;
  }

  /// Registers a new entry as in flight.
  public InFlightEntry beginEntry(LeaderState leader) {
    InFlightEntry entry = newEntry();
    leader.begin(entry);
    return entry;
  }

  /// Returns a new entry, which the caller registers with {@link LeaderState#begin}.
  public InFlightEntry newEntry() {
    return new InFlightEntry();
  }

  /// Returns the writer for the next entry's effects, emptied. All entries share it.
  public EntryWriter beginEffects(LeaderState leader) {
    return writer.begin(leader.term);
  }

  /// Proposes a registered entry, with the effects written since {@link #beginEffects}.
  public void propose(LeaderState leader, InFlightEntry entry, ClosedTimestampSource source) {
    long latest = clock.peek();
    long nextBound = bound.next(latest, clock.physical().millis());
    byte[] bytes = writer.finish(nextBound, closedTimestamp(leader, source, latest));
    writer.clear();
    metrics.proposed(
        entry.writes.size() + Math.max(entry.proposals.size(), entry.awaitedCount), bytes.length);
    long proposedNanos = clock.physical().monotonicNanos();
    pacer.onProposed(entry.writes.size() + entry.awaitedCount, proposedNanos);
    var _ =
        logHandle
            .get()
            .propose(bytes)
            .whenComplete((outcome, error) -> {
              Outcome known =
                  error == null ? outcome : new Outcome.Unknown("proposal failed: " + error);
              if (known instanceof Outcome.Unknown) {
                // Before any other thread can see the entry as done.
                role.abandonTerm(leader);
              }
              entry.proposedNanos = proposedNanos;
              entry.replicationNanos = clock.physical().monotonicNanos() - proposedNanos;
              pacer.recordLatency(entry.replicationNanos);
              entry.outcome = known;
              outcomes.processCompleted(leader);
            });
  }

  /// Returns the entry's closed timestamp; 0 if this leader may not close one.
  private long closedTimestamp(LeaderState leader, ClosedTimestampSource source, long latest) {
    long closed = Math.min(source.closedTimestamp(latest), floor.floor());
    return bound.covers(leader.term, closed) && role.leader() == leader ? closed : 0;
  }
}
