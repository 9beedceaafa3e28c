package io.halcyon.chaos.run;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Judges whether a cluster has spread over the nodes that were added to it.
final class Growth {
  /// The documented guarantee: no shard owns more than this multiple of a node's fair share.
  private static final double FAIR_SHARES_MAX = 1.4;

  private Growth() {}

  /// Returns the first unmet condition; empty if the cluster has spread over `nodes` nodes.
  static Optional<String> missing(ClusterState state, int nodes) {
    if (activeNodes(state) < nodes) {
      return Optional.of("only " + activeNodes(state) + " nodes are active");
    }
    if (state.hasSplit() || state.getShardsList().stream().anyMatch(ShardRecord::hasMove)) {
      return Optional.of("a split or replica move is in progress");
    }
    if (largestShare(state.getRing()) * nodes > FAIR_SHARES_MAX) {
      return Optional.of("a shard owns too much of the ring");
    }
    Map<Long, Long> replicas =
        state.getShardsList().stream()
            .flatMap(shard -> shard.getReplicasList().stream())
            .collect(Collectors.groupingBy(ReplicaRecord::getNode, Collectors.counting()));
    boolean even =
        replicas.size() == nodes
            && Collections.max(replicas.values()) - Collections.min(replicas.values()) <= 1;
    return even ? Optional.empty() : Optional.of("the nodes' replica counts are " + replicas);
  }

  private static double largestShare(RingRecord ring) {
    Map<Integer, Double> shares = new HashMap<>();
    for (int i = 0; i < ring.getTokensCount(); i++) {
      long width = ring.getTokens((i + 1) % ring.getTokensCount()) - ring.getTokens(i);
      shares.merge(ring.getShards(i), (double) (width >>> 1) / 0x1p63, Double::sum);
    }
    return Collections.max(shares.values());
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
