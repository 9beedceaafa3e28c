package io.halcyon.node.placement;

import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;

/// A replica move that placement may begin.
///
/// @param to the node that gains a replica; 0 if the move only removes one
/// @param from the node that loses a replica; 0 if the move only adds one
record Move(ShardRecord shard, long to, long from) {
  /// Returns the shard's record with this move in progress.
  ShardRecord begun() {
    return shard.toBuilder().setMove(ReplicaMove.newBuilder().setTo(to).setFrom(from)).build();
  }
}
