package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;

/// Where keys are, as the router knows at the moment. A wrong answer is found out by the shard (R1)
/// and costs a round trip.
public interface Routing {
  ShardId shardOf(Key key);

  /// Returns every shard that may hold keys of the span; for a point the one of its key.
  List<ShardId> shardsOf(Span span);

  /// Returns whether provisional reads and index joins are used. Shards must know them, and the
  /// moment at which a key expires must not matter: an answer does not tell it.
  default boolean readsInOneRound() {
    return false;
  }

  /// Returns whether shards lay the writes that come with a decision (`Request.Commit`); a node of
  /// an earlier release would lose them.
  default boolean writesWithDecision() {
    return true;
  }

  /// Returns whether what shards answer about several ranges is bounded; a node of an earlier
  /// release could say more than fits into a message.
  default boolean boundsRanges() {
    return true;
  }

  /// Returns whether shards know all four lock modes, grant numbers and `Request.Unlock`. Else
  /// locks are shared or exclusive, stay until the end, and a commit only validates their values.
  default boolean hasLockModes() {
    return false;
  }

  /// Returns whether a shard refuses a commit, `Status` or `Release` that was routed by another
  /// ownership than its own.
  default boolean fencesByEpoch() {
    return false;
  }

  /// Returns whether transactions keep the rows that they have read or locked, and leave the
  /// validation of locked rows to their commit. Needs {@link #hasLockModes}.
  default boolean keepsRows() {
    return false;
  }

  /// Returns the epoch of the ring by which {@link #shardOf} answers.
  default long ringEpoch() {
    return 0;
  }

  /// Returns a number that changes when the statement under way has met keys that have moved to
  /// another shard: what it has read in parts must then be read anew, all of it.
  default long version() {
    return 0;
  }
}
