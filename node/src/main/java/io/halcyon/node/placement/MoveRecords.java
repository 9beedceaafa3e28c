package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// The transitions of the cluster state during a replica move. Each does nothing if the shard's
/// move has changed meanwhile, because the caller may have been superseded. Pure.
final class MoveRecords {
  private MoveRecords() {}

  /// Records that the new replica votes. It takes the old replica's place in the order of
  /// preference.
  static ClusterState gained(ClusterState state, int shard, ReplicaMove move) {
    return changed(
        state,
        shard,
        move,
        record -> {
          List<Long> hosts = Layout.replicas(record);
          if (hosts.contains(move.getTo())) {
            return record;
          }
          List<ReplicaRecord> replicas = new ArrayList<>(record.getReplicasList());
          ReplicaRecord gained =
              ReplicaRecord.newBuilder().setNode(move.getTo()).setGeneration(1).build();
          int place = hosts.indexOf(move.getFrom());
          if (place < 0) {
            replicas.add(gained);
          } else {
            replicas.add(replicas.set(place, gained));
          }
          return record.toBuilder().clearReplicas().addAllReplicas(replicas).build();
        });
  }

  /// Records that the move has finished: the old replica, if any, has left the Raft group.
  static ClusterState ended(ClusterState state, int shard, ReplicaMove move) {
    return changed(
        state,
        shard,
        move,
        record -> {
          List<ReplicaRecord> left =
              record.getReplicasList().stream()
                  .filter(replica -> replica.getNode() != move.getFrom())
                  .toList();
          return record.toBuilder().clearReplicas().addAllReplicas(left).clearMove().build();
        });
  }

  /// Cancels a move whose new replica never became a voter and has left the Raft group.
  static ClusterState cancelled(ClusterState state, int shard, ReplicaMove move) {
    return changed(
        state,
        shard,
        move,
        record ->
            Layout.replicas(record).contains(move.getTo())
                ? record
                : record.toBuilder().clearMove().build());
  }

  private static ClusterState changed(
      ClusterState state, int shard, ReplicaMove move, UnaryOperator<ShardRecord> change) {
    for (int i = 0; i < state.getShardsCount(); i++) {
      ShardRecord record = state.getShards(i);
      if (record.getId() == shard && record.hasMove() && record.getMove().equals(move)) {
        ShardRecord after = change.apply(record);
        return after.equals(record) ? state : state.toBuilder().setShards(i, after).build();
      }
    }
    return state;
  }
}
