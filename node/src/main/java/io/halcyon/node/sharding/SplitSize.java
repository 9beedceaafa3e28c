package io.halcyon.node.sharding;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The size at which shards split. It grows with the data, so that the number of replicas on a node
/// does not. Pure.
final class SplitSize {
  /// A shard splits at this fraction of a node's data, so a node has 16 to 32 replicas.
  private static final int PARTS_MAX = 16;

  /// On small nodes, size alone uses at most half of the replica limit.
  private static final int REPLICAS_PER_PART = 4;

  private SplitSize() {}

  /// Returns the size for the shards of one placement group.
  ///
  /// @param baseBytes the configured size, which is the least
  static long of(ClusterState state, ClusterUsage usage, int group, long baseBytes) {
    List<NodeRecord> nodes = members(state, group);
    Map<Long, Double> bytesByNode = balancedBytes(state, usage);
    double mean =
        nodes.stream()
            .mapToDouble(node -> bytesByNode.getOrDefault(node.getId(), 0.0))
            .average()
            .orElse(0);
    int replicasMax = nodes.stream().mapToInt(ShardCapacity::replicasMax).min().orElse(0);
    int parts = Math.clamp(replicasMax / REPLICAS_PER_PART, 1, PARTS_MAX);
    return Math.max(baseBytes, (long) (mean / parts));
  }

  /// Returns the bytes that each node has once every group is spread evenly over its nodes.
  private static Map<Long, Double> balancedBytes(ClusterState state, ClusterUsage usage) {
    Map<Long, Double> bytes = new HashMap<>();
    for (int group :
        usage.shards().stream()
            .map(ShardUsage::record)
            .map(ShardRecord::getGroup)
            .distinct()
            .toList()) {
      List<NodeRecord> nodes = members(state, group);
      double total =
          usage.ofGroup(group).total(shard -> (double) shard.bytes())
              * Math.min(Placements.replication(state), nodes.size());
      nodes.forEach(node -> bytes.merge(node.getId(), total / nodes.size(), Double::sum));
    }
    return bytes;
  }

  private static List<NodeRecord> members(ClusterState state, int group) {
    return Placements.members(state, Placements.rule(state, group));
  }
}
