package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.spill.SpilledWrites;
import java.util.List;

/// The router's current mapping of keys to shards. The shard detects a stale mapping (R1), which
/// costs a round trip.
public interface Routing {
  ShardId shardOf(Key key);

  /// Returns every shard that may hold keys of the span; for a point, the shard of its key.
  List<ShardId> shardsOf(Span span);

  /// Returns all shards of the ring that {@link #shardOf} uses.
  default List<ShardId> shards() {
    return shardsOf(SpilledWrites.ALL_KEYS);
  }

  /// Returns whether the keys are SQL's, which never expire. Only then are provisional reads and
  /// index joins used, because their responses report no expiry times.
  default boolean hasSqlKeys() {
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
