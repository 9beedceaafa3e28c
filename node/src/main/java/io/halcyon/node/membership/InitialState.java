package io.halcyon.node.membership;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.sharding.ShardingRecords;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.ShardingState;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Builds the initial cluster state: the first nodes, the system shard and the data shards on them,
/// and the first ring.
public final class InitialState {
  private InitialState() {}

  /// @param members the first nodes' addresses, at least one
  /// @param chosenShards number of data shards; 0 for one, without that being a choice
  /// @param replication replicas of each shard; fewer if there are fewer nodes
  static ClusterState of(
      String clusterId, List<HelloResponse> members, int chosenShards, int replication) {
    int shards = Math.max(1, chosenShards);
    ClusterState.Builder state =
        placed(members, chosenShards, replication).toBuilder()
            .setClusterId(clusterId)
            .setVersion(1)
            .setLevel(ClusterVersions.BUILD.newest());
    TreeMap<ShardId, Integer> vnodes = new TreeMap<>();
    for (int shard = 1; shard <= shards; shard++) {
      vnodes.put(new ShardId(shard), Ring.vnodesFor(1));
    }
    state.setSharding(ShardingState.newBuilder().setShardsMin(1));
    ClusterState first =
        GrantorRecords.reset(state.setRing(RingCodec.toRecord(Ring.initial(vnodes))).build());
    return chosenShards > 0 ? ShardingRecords.chosen(first) : first;
  }

  /// Returns why the first nodes cannot hold the chosen shards; empty if they can.
  public static Optional<String> refusal(
      List<HelloResponse> members, int chosenShards, int replication) {
    int fitting = chosenShards;
    while (fitting > 1 && !fits(placed(members, fitting, replication))) {
      fitting--;
    }
    return fitting == chosenShards
        ? Optional.empty()
        : Optional.of(
            "%d shards do not fit: the memory of these nodes holds %d; ask for fewer, add nodes, or give them more memory"
                .formatted(chosenShards, fitting));
  }

  private static boolean fits(ClusterState state) {
    Map<Long, Integer> held = ShardCapacity.replicasByNode(state);
    return state.getNodesList().stream()
            .allMatch(node -> held.getOrDefault(node.getId(), 0) <= ShardCapacity.replicasMax(node))
        && ShardCapacity.of(state).stream().allMatch(all -> all.shards() <= all.shardsMax());
  }

  /// Returns the nodes, and the shards with their replicas.
  private static ClusterState placed(
      List<HelloResponse> members, int chosenShards, int replication) {
    int system = Placements.systemReplicas(replication, members.size());
    // A single shard avoids the system shard's nodes if it can, or balancing would move it at once.
    int stride = chosenShards > 0 ? 1 : Math.clamp(members.size() - replication, 1, system);
    List<HelloResponse> ordered =
        members.stream().sorted(Comparator.comparing(HelloResponse::getRpcAddress)).toList();
    ClusterState.Builder state = ClusterState.newBuilder();
    for (int i = 0; i < ordered.size(); i++) {
      state.addNodes(
          NodeRecord.newBuilder()
              .setId(i + 1)
              .setRpcAddress(ordered.get(i).getRpcAddress())
              .setRaftAddress(ordered.get(i).getRaftAddress())
              .setReplicasMax(ordered.get(i).getReplicasMax()));
    }
    for (int shard = 0; shard <= Math.max(1, chosenShards); shard++) {
      ShardRecord.Builder record = ShardRecord.newBuilder().setId(shard);
      for (int r = 0; r < Math.min(shard == 0 ? system : replication, ordered.size()); r++) {
        // The first replica is the preferred leader, so the leaders spread over the nodes.
        int node = (shard * stride + r) % ordered.size() + 1;
        record.addReplicas(ReplicaRecord.newBuilder().setNode(node).setGeneration(1));
      }
      state.addShards(record);
    }
    return state.putSettings(ClusterSettings.REPLICATION, Integer.toString(replication)).build();
  }
}
