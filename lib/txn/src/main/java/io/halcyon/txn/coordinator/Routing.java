package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.spill.SpilledWrites;
import java.util.List;

/// The router's current mapping of keys to shards, and the features that the shards support. The
/// shard detects a stale mapping (R1), which costs a round trip.
public interface Routing {
  ShardId shardOf(Key key);

  /// Returns every shard that may hold keys of the span; for a point, the shard of its key.
  List<ShardId> shardsOf(Span span);

  /// Returns all shards of the ring that {@link #shardOf} uses.
  default List<ShardId> shards() {
    return shardsOf(SpilledWrites.ALL_KEYS);
  }

  /// Returns whether shards store intent batches and support `Request.ResolveAll`.
  default boolean storesBatches() {
    return false;
  }

  /// Returns whether provisional reads and index joins are used. The shards must support them, and
  /// key expiry times must not matter, because a response does not report them.
  default boolean readsInOneRound() {
    return false;
  }

  /// Returns whether shards apply the writes that are sent with a `Request.Commit`. A node of an
  /// earlier release would lose them.
  default boolean writesWithDecision() {
    return true;
  }

  /// Returns whether shards limit the size of multi-range responses. A node of an earlier release
  /// could exceed the message size.
  default boolean boundsRanges() {
    return true;
  }

  /// Returns whether shards support all four lock modes, grant numbers and `Request.Unlock`.
  /// Otherwise locks are shared or exclusive and are held until the end, and a commit only
  /// validates their values.
  default boolean hasLockModes() {
    return false;
  }

  /// Returns whether a shard rejects a commit, `Status` or `Release` that was routed with another
  /// ownership epoch than its own.
  default boolean fencesByEpoch() {
    return false;
  }

  /// Returns whether transactions cache the rows that they have read or locked, and defer the
  /// validation of locked rows to the commit. Requires {@link #hasLockModes}.
  default boolean cachesRows() {
    return false;
  }

  /// Returns the epoch of the ring that {@link #shardOf} uses.
  default long ringEpoch() {
    return 0;
  }

  /// Returns a number that changes when the command in progress encounters keys that have moved to
  /// another shard. A read in several parts must then be repeated from the start.
  default long version() {
    return 0;
  }
}
