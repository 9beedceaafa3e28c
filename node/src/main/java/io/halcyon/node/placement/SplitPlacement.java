package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Separates the leaders of a shard that was split for load. Balancing alone may not, because it
/// counts shards and knows nothing of load. Pure.
public final class SplitPlacement {
  private SplitPlacement() {}

  /// Returns the state in which `node` is the child's preferred leader, with a replica move if
  /// necessary. Returns the same state if a half is moving, if `node` leads the parent, or if the
  /// move would lose a failure domain, violate a placement rule or fill the node.
  public static ClusterState separated(
      ClusterState state, int parent, int child, long node, Disks disks) {
    Layout layout = new Layout(state, Set.of());
    List<ShardRecord> halves =
        layout.fullyAvailable().stream()
            .filter(shard -> shard.getId() == parent || shard.getId() == child)
            .sorted(Comparator.comparingInt(ShardRecord::getId))
            .toList();
    if (halves.size() < 2
        || Layout.leader(halves.getFirst()) == node
        || !layout.targets(halves.getLast().getGroup()).contains(node)
        || !layout.prefersLeader(halves.getLast().getGroup(), node)) {
      return state;
    }
    ShardRecord shard = halves.getLast();
    List<Long> hosts = Layout.replicas(shard);
    if (hosts.contains(node)) {
      return LeaderPreference.preferring(state, shard, hosts.indexOf(node));
    }
    Move move = new Move(shard, node, hosts.getFirst());
    return layout.keepsSpread(move) && new Headroom(state, disks).fitsEasily(node, child)
        ? state.toBuilder().setShards(state.getShardsList().indexOf(shard), move.begun()).build()
        : state;
  }

  /// Returns whether a shard is the parent or the child of the split in progress.
  public static boolean isSplitting(ClusterState state, int shard) {
    return state.hasSplit()
        && (state.getSplit().getParent() == shard || state.getSplit().getChild() == shard);
  }
}
