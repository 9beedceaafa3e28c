package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The shards that may hold an attempt's intent batches.
final class BatchedShards {
  private final Routing routing;
  private final long firstEpoch;
  private final Set<ShardId> addressed = new LinkedHashSet<>();

  /// Must be created before the first prepare is sent.
  BatchedShards(Routing routing) {
    this.routing = routing;
    this.firstEpoch = routing.ringEpoch();
  }

  /// Records that a prepare is sent to a shard.
  void add(ShardId shard) {
    addressed.add(shard);
  }

  /// Returns the shards that the prepares were sent to, or all shards if the ring has changed: a
  /// split or a token move may have taken the writes to any of them.
  List<ShardId> current() {
    return routing.ringEpoch() == firstEpoch ? List.copyOf(addressed) : routing.shards();
  }
}
