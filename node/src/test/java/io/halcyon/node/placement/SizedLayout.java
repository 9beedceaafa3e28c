package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.ShardCapacity;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// A cluster state whose nodes have replica limits and disks of 100 bytes. Nodes that are down
/// count as lost. Each move that begins is checked against the hard limits of its target.
final class SizedLayout {
  private static final int DISK_BYTES = 100;

  ClusterState state =
      ClusterState.newBuilder()
          .setLevel(ClusterVersions.BUILD.newest())
          .putSettings(ClusterSettings.REPLICATION, "3")
          .build();

  /// The bytes of other programs, by node.
  final Map<Long, Long> foreignBytes = new HashMap<>();

  final Map<Integer, Long> shardBytes = new HashMap<>();
  int movesMax = 4;
  int movesDone;

  void edit(Consumer<ClusterState.Builder> edit) {
    ClusterState.Builder after = state.toBuilder();
    edit.accept(after);
    state = after.build();
  }

  void editNode(long id, Consumer<NodeRecord.Builder> edit) {
    edit(after -> edit.accept(after.getNodesBuilder((int) id - 1)));
  }

  /// Adds a node for each character of `zones`.
  void addNodes(String zones, int replicasMax) {
    zones
        .chars()
        .forEach(zone ->
            edit(after ->
                after
                    .addNodesBuilder()
                    .setId(state.getNodesCount() + 1)
                    .setLiveness(Liveness.ACTIVE)
                    .setReplicasMax(replicasMax)
                    .putLabels("zone", Character.toString(zone))));
  }

  /// The first shard is the system shard.
  void addShards(int count, long bytes, long... hosts) {
    for (int i = 0; i < count; i++) {
      ShardRecord.Builder shard = ShardRecord.newBuilder().setId(state.getShardsCount());
      for (long host : hosts) {
        shard.addReplicasBuilder().setNode(host);
      }
      shardBytes.put(shard.getId(), shard.getId() == 0 ? 0 : bytes);
      edit(after -> after.addShards(shard));
    }
  }

  List<Long> hosts(int shard) {
    return Layout.replicas(state.getShards(shard));
  }

  int replicas(long node) {
    return ShardCapacity.replicasByNode(state).getOrDefault(node, 0);
  }

  /// Includes the replicas that the node is receiving.
  long usedBytes(long node) {
    return foreignBytes.getOrDefault(node, 0L)
        + state.getShardsList().stream()
            .filter(shard -> ShardCapacity.holders(shard).contains(node))
            .mapToLong(this::bytes)
            .sum();
  }

  private long bytes(ShardRecord shard) {
    return shardBytes.getOrDefault(shard.getId(), 0L);
  }

  Disks poll() {
    Map<Long, GetClusterResponse> reports = new HashMap<>();
    for (NodeRecord node : state.getNodesList()) {
      GetClusterResponse.Builder report = GetClusterResponse.newBuilder();
      long used = foreignBytes.getOrDefault(node.getId(), 0L);
      for (ShardRecord shard : state.getShardsList()) {
        if (Layout.replicas(shard).contains(node.getId())) {
          report.addReplicasBuilder().setShard(shard.getId()).setStoreBytes(bytes(shard));
          used += bytes(shard);
        }
      }
      report.addCapacitiesBuilder().setDiskBytes(DISK_BYTES).setDiskUsedBytes(used);
      if (node.getLiveness() == Liveness.ACTIVE) {
        reports.put(node.getId(), report.build());
      }
    }
    return Disks.of(state, reports);
  }

  /// Begins all moves that can begin, and returns the shards that are moving.
  List<ShardRecord> begin(Disks disks) {
    Set<Long> lost =
        state.getNodesList().stream()
            .filter(node -> node.getLiveness() == Liveness.DOWN)
            .map(NodeRecord::getId)
            .collect(Collectors.toSet());
    var conditions = new Placement.Conditions(lost, disks, movesMax, true);
    int changes = 0;
    for (ClusterState next = Placement.next(state, conditions);
        !next.equals(state);
        next = Placement.next(state, conditions)) {
      assertThat(++changes).as("changes without coming to rest").isLessThan(1_000);
      ClusterState before = state;
      state = next;
      for (ShardRecord shard : next.getShardsList()) {
        long to = shard.getMove().getTo();
        if (to != 0 && !before.getShards(shard.getId()).hasMove()) {
          assertThat(replicas(to))
              .isLessThanOrEqualTo(state.getNodes((int) to - 1).getReplicasMax());
          assertThat((double) usedBytes(to)).isLessThanOrEqualTo(DiskLimits.REPAIR * DISK_BYTES);
        }
      }
    }
    return state.getShardsList().stream().filter(ShardRecord::hasMove).toList();
  }

  /// Carries out moves until none is left. The disks are polled only when nothing moves, which is
  /// the worst case for overfilling one.
  void settle() {
    int limit = movesDone + 20 * state.getShardsCount() + 100;
    for (Disks disks = poll(); !begin(disks).isEmpty(); disks = poll()) {
      for (List<ShardRecord> moving = begin(disks); !moving.isEmpty(); moving = begin(disks)) {
        assertThat(movesDone).as("moves without coming to rest").isLessThan(limit);
        moving.stream().limit(1 + moving.size() / 2).forEach(this::finish);
      }
    }
  }

  private void finish(ShardRecord shard) {
    if (shard.getMove().getTo() != 0) {
      state = MoveRecords.gained(state, shard.getId(), shard.getMove());
    }
    state = MoveRecords.ended(state, shard.getId(), shard.getMove());
    movesDone++;
  }
}
