package io.halcyon.node.replica.evaluation;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.ParticipantHost;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;

/// Computes a shard's resolved timestamp at its leader: everything at or below it is applied and
/// visible, and no leader will write there any more. Thread-safe.
public final class ResolvedTimestamps {
  private static final List<Span> ALL_KEYS = List.of(new Span(new Key(new byte[0]), null));

  private final ReplicaRole role;
  private final LogBound bound;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final ShardExecutor executor;
  private final InternalWrites internalWrites;
  private final CurrentParticipant participant;

  public ResolvedTimestamps(
      ReplicaRole role,
      LogBound bound,
      HlcClock clock,
      FloorKeeper floor,
      ShardExecutor executor,
      InternalWrites internalWrites,
      CurrentParticipant participant) {
    this.role = role;
    this.bound = bound;
    this.clock = clock;
    this.floor = floor;
    this.executor = executor;
    this.internalWrites = internalWrites;
    this.participant = participant;
  }

  /// Returns the resolved timestamp of all keys. Negative if this replica is not the leader; 0 if
  /// the timestamp is not known yet.
  public long ofShard() {
    return of(ALL_KEYS);
  }

  /// Returns the resolved timestamp of some spans, which intent batches on other keys do not hold
  /// back. It may be lower than an earlier result, which stays valid.
  public long of(List<Span> spans) {
    LeaderState leader = role.leader();
    if (leader == null) {
      return -1;
    }
    leader.closedTimestampPolicy.requestPrompt(clock.physical().monotonicNanos());
    // A successor is only guaranteed to write above the bound that this term has in the log (C1).
    long covered = bound.covered(leader.term);
    ParticipantHost host = participant.host();
    if (host == null || !host.isCurrent(leader)) {
      return 0;
    }
    if (!host.tryAdvanceClosedTimestamp()) {
      // A run advances it too, and callers poll repeatedly.
      executor.schedule();
    }
    long shown = Math.min(host.completeUpTo(spans), floor.floor());
    if (covered > 0 && covered < shown) {
      var _ = internalWrites.renewBound();
    }
    return role.leader() == leader ? Math.min(shown, covered) : -1;
  }
}
