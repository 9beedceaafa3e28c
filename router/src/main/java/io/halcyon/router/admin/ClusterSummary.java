package io.halcyon.router.admin;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Derives summary values from the cluster state and the nodes' reports, for display. Stateless.
public final class ClusterSummary {
  private ClusterSummary() {}

  /// Returns the replication factor; 0 if the state has none.
  public static int replicationFactor(ClusterState state) {
    return Integer.parseInt(state.getSettingsOrDefault(ClusterSettings.REPLICATION, "0"));
  }

  /// Returns how many shards have fewer replicas on active nodes than they should have.
  public static long underreplicated(ClusterState state) {
    int wanted = replicationFactor(state);
    Set<Long> active =
        state.getNodesList().stream()
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
            .map(NodeRecord::getId)
            .collect(Collectors.toSet());
    return state.getShardsList().stream()
        .map(ShardRecord::getReplicasList)
        .filter(all -> all.stream().filter(one -> active.contains(one.getNode())).count() < wanted)
        .count();
  }

  /// Returns whether a node did not respond although the cluster state has it as active. Only the
  /// system shard's leader marks nodes as down, so this lasts while that shard has no quorum.
  public static boolean isSilent(GetClusterResponse cluster, NodeRecord node) {
    return node.getLiveness() == NodeRecord.Liveness.ACTIVE
        && cluster.getSilentNodesList().contains(node.getId());
  }

  /// Returns a lookup of each shard's replicas.
  public static IntFunction<List<ReplicaStatus>> byShard(List<ReplicaStatus> replicas) {
    Map<Integer, List<ReplicaStatus>> groups =
        replicas.stream().collect(Collectors.groupingBy(ReplicaStatus::getShard));
    return shard -> groups.getOrDefault(shard, List.of());
  }

  /// Returns a shard's leader. If several replicas claim to lead, returns the one with the highest
  /// term.
  public static @Nullable ReplicaStatus leader(List<ReplicaStatus> replicas, int shard) {
    return replicas.stream()
        .filter(r -> r.getShard() == shard && r.getLeaderNode() == r.getNode())
        .max((a, b) -> Long.compareUnsigned(a.getTerm(), b.getTerm()))
        .orElse(null);
  }

  /// Returns the fraction of its placement group's tokens that each shard owns, from 0 to 1.
  public static Map<Integer, Double> tokenFractions(RingRecord ring) {
    Map<Integer, Double> shares = new HashMap<>();
    for (int i = 0; i < ring.getTokensCount(); i++) {
      shares.merge(ring.getShards(i), width(ring, i), Double::sum);
    }
    return shares;
  }

  /// Returns the fraction of its placement group's tokens that a ring entry covers.
  public static double width(RingRecord ring, int entry) {
    long next = ring.getTokens((entry + 1) % ring.getTokensCount());
    // Every group begins at hash 0, so the difference wraps around at its end.
    long width = PlacementGroups.hash(next) - PlacementGroups.hash(ring.getTokens(entry));
    return width == 0 ? 1 : fractionBelow(width);
  }

  /// Returns the fraction of all tokens that lie below `token`.
  public static double fractionBelow(long token) {
    return (token >= 0 ? token : token + 0x1p64) / 0x1p64;
  }
}
