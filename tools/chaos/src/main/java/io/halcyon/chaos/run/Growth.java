package io.halcyon.chaos.run;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Judges whether a cluster has spread over the nodes that were added to it.
final class Growth {
  private Growth() {}

  /// Returns whether the cluster is at rest on `nodes` nodes, and has fewer data shards than that.
  static boolean awaitsShard(ClusterState state, int nodes) {
    return unsettled(state, nodes).isEmpty() && state.getShardsCount() - 1 < nodes;
  }

  private static Optional<String> unsettled(ClusterState state, int nodes) {
    if (activeNodes(state) < nodes) {
      return Optional.of("only " + activeNodes(state) + " nodes are active");
    }
    if (state.hasSplit()
        || state.hasRingChange()
        || state.getShardsList().stream().anyMatch(ShardRecord::hasMove)) {
      return Optional.of("a split or move is in progress");
    }
    return Optional.empty();
  }

  /// Returns the first unmet condition; empty if the cluster has spread over `nodes` nodes.
  static Optional<String> missing(ClusterState state, int nodes) {
    if (awaitsShard(state, nodes)) {
      return Optional.of("it has fewer data shards than nodes");
    }
    return unsettled(state, nodes).or(() -> unevenReplicas(state, nodes));
  }

  private static Optional<String> unevenReplicas(ClusterState state, int nodes) {
    Map<Long, Long> replicas =
        state.getShardsList().stream()
            .flatMap(shard -> shard.getReplicasList().stream())
            .collect(Collectors.groupingBy(ReplicaRecord::getNode, Collectors.counting()));
    boolean even =
        replicas.size() == nodes
            && Collections.max(replicas.values()) - Collections.min(replicas.values()) <= 1;
    return even ? Optional.empty() : Optional.of("the nodes' replica counts are " + replicas);
  }

  private static long activeNodes(ClusterState state) {
    return state.getNodesList().stream()
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .count();
  }

  static String summary(ClusterState before, ClusterState after) {
    return "from %d to %d nodes, and from %d to %d data shards"
        .formatted(
            activeNodes(before),
            activeNodes(after),
            before.getShardsCount() - 1,
            after.getShardsCount() - 1);
  }
}
