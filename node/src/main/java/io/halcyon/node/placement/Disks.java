package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The nodes' disks and the shards' sizes in one poll. {@link Headroom} adds the moves that have
/// begun since, so an old poll does not overfill a disk.
///
/// @param volumes by node id; a node that reports none has room for anything
/// @param responded tests a node id; a node that did not respond, or has joined since, has room for
///   nothing
/// @param shardBytes the size of each shard's largest replica
public record Disks(
    Map<Long, Volume> volumes, Predicate<Long> responded, Map<Integer, Long> shardBytes) {
  /// For decisions that disks do not affect.
  public static final Disks UNLIMITED = new Disks(Map.of(), _ -> true, Map.of());

  /// @param replicaBytes the replicas that `usedBytes` includes completely, by shard id
  public record Volume(long bytes, long usedBytes, Map<Integer, Long> replicaBytes) {}

  /// @param reports by node id, without the nodes that did not respond
  public static Disks of(ClusterState state, Map<Long, GetClusterResponse> reports) {
    Map<Integer, Long> learners = new HashMap<>();
    for (ShardRecord shard : state.getShardsList()) {
      if (shard.hasMove() && !Layout.replicas(shard).contains(shard.getMove().getTo())) {
        learners.put(shard.getId(), shard.getMove().getTo());
      }
    }
    Map<Long, Volume> volumes = new HashMap<>();
    Map<Integer, Long> shardBytes = new HashMap<>();
    reports.forEach((node, report) -> {
      Map<Integer, Long> own = new HashMap<>();
      for (ReplicaStatus replica : report.getReplicasList()) {
        shardBytes.merge(replica.getShard(), replica.getStoreBytes(), Math::max);
        if (!node.equals(learners.get(replica.getShard()))) {
          own.put(replica.getShard(), replica.getStoreBytes());
        }
      }
      for (NodeCapacity capacity : report.getCapacitiesList()) {
        if (capacity.getDiskBytes() > 0) {
          volumes.put(node, new Volume(capacity.getDiskBytes(), capacity.getDiskUsedBytes(), own));
        }
      }
    });
    return new Disks(volumes, Set.copyOf(reports.keySet())::contains, shardBytes);
  }

  /// Returns a shard's size; 0 if no replica has reported it.
  long bytes(int shard) {
    return shardBytes.getOrDefault(shard, 0L);
  }

  /// Returns whether a node's disk stays within a fraction of its size if it gets more bytes.
  public boolean staysWithin(long node, long moreBytes, double fraction) {
    Volume volume = volumes.get(node);
    return volume == null
        ? responded.test(node)
        : (double) (volume.usedBytes() + moreBytes) <= fraction * (double) volume.bytes();
  }
}
