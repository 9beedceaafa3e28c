package io.halcyon.node.replica.host;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;

/// A replica's callbacks to its node. Called on any thread; must not block.
public interface ReplicaListener {
  /// Called when this replica has become the leader and serves.
  void leading(ShardId shard, long term);

  void notLeading(ShardId shard);

  /// Called when the shard's leader becomes known. That may be this replica.
  default void ledBy(ShardId shard, NodeId leader) {}

  /// Returns the cluster state as the node knows it.
  default ClusterState cluster() {
    return ClusterState.getDefaultInstance();
  }

  /// Called when the store was opened, replaced or split, and holds the ownership of `epoch`. No
  /// entry is applied during this call, which may block. If it throws, the replica stops.
  default void storeReached(ShardId shard, ShardStore store, long epoch) {}

  /// Called when this replica object has stopped permanently.
  void failed(ShardId shard, Failure failure);

  /// Called after an entry is applied, on leaders and followers. The reader is valid only during
  /// the call.
  void applied(ShardId shard, EntryReader entry);
}
