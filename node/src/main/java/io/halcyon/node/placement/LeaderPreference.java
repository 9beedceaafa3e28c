package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Balances leaders across nodes by reordering replicas. A shard's first replica is its preferred
/// leader, and leadership follows that preference automatically.
final class LeaderPreference {
  private static final int UNEVEN = 2;

  private LeaderPreference() {}

  /// Returns the state with the preferred leader of one shard changed; the same state if leaders
  /// are balanced.
  static ClusterState evened(ClusterState state, Layout layout) {
    for (ShardRecord shard : layout.settled()) {
      for (int i = 1; i < shard.getReplicasCount(); i++) {
        if (betterLedBy(shard.getReplicas(i).getNode(), shard, layout)) {
          return preferring(state, shard, i);
        }
      }
    }
    return state;
  }

  /// Returns whether a node should lead the shard: for the leader zone, or else to balance leaders.
  static boolean betterLedBy(long node, ShardRecord shard, Layout layout) {
    long leader = Layout.leader(shard);
    boolean inZone = layout.prefersLeader(shard.getGroup(), node);
    if (inZone != layout.prefersLeader(shard.getGroup(), leader)) {
      return inZone;
    }
    return Layout.hasData(shard)
        && layout.leads(leader) - layout.leads(node) >= UNEVEN
        && layout.targets().containsAll(List.of(leader, node));
  }

  static ClusterState preferring(ClusterState state, ShardRecord shard, int replica) {
    List<ReplicaRecord> order = new ArrayList<>(shard.getReplicasList());
    Collections.swap(order, 0, replica);
    ShardRecord after = shard.toBuilder().clearReplicas().addAllReplicas(order).build();
    return state.toBuilder().setShards(state.getShardsList().indexOf(shard), after).build();
  }
}
