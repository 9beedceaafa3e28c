package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The room that each node has for another replica, in memory and on disk. A replica that is moving
/// takes room at both ends.
final class Headroom {
  /// Balancing leaves the rest of a node's replica limit to splits and repairs.
  private static final double BALANCE_FRACTION = 0.8;

  private static final class Use {
    int replicasMax;
    int replicas;
    int replicasLeaving;
    long bytesArriving;
    long bytesLeaving;
  }

  private final Disks disks;
  private final Map<Long, Use> uses = new HashMap<>();

  Headroom(ClusterState state, Disks disks) {
    this.disks = disks;
    state
        .getNodesList()
        .forEach(node -> use(node.getId()).replicasMax = ShardCapacity.replicasMax(node));
    // Each polled replica counts as leaving, until it is found to stay.
    disks
        .volumes()
        .forEach((node, volume) ->
            volume.replicaBytes().values().forEach(bytes -> use(node).bytesLeaving += bytes));
    state.getShardsList().forEach(this::add);
  }

  private void add(ShardRecord shard) {
    List<Long> holders = ShardCapacity.holders(shard);
    for (long node : holders) {
      Use use = use(node);
      Disks.Volume volume = disks.volumes().get(node);
      Long polled = volume == null ? null : volume.replicaBytes().get(shard.getId());
      long arriving = polled == null ? disks.bytes(shard.getId()) : 0;
      use.replicas++;
      use.bytesArriving += arriving;
      if (node == shard.getMove().getFrom()) {
        use.replicasLeaving++;
        use.bytesLeaving += arriving;
      } else if (polled != null) {
        use.bytesLeaving -= polled;
      }
    }
  }

  private Use use(long node) {
    return uses.computeIfAbsent(node, _ -> new Use());
  }

  /// Returns whether a node stays within its hard limits with a replica of a shard.
  boolean fits(long node, int shard) {
    return use(node).replicas < use(node).replicasMax && fitsDisk(node, shard, DiskLimits.REPAIR);
  }

  /// Returns whether balancing may give a node a replica of a shard.
  boolean fitsEasily(long node, int shard) {
    return fitsEasily(node, shard, List.of());
  }

  /// @param awaited other shards that the node is to receive first
  boolean fitsEasily(long node, int shard, List<Integer> awaited) {
    Use use = use(node);
    long bytes = use.bytesArriving + disks.bytes(shard);
    for (int other : awaited) {
      bytes += disks.bytes(other);
    }
    return use.replicas + awaited.size() + 1 <= BALANCE_FRACTION * use.replicasMax
        && disks.staysWithin(node, bytes, DiskLimits.BALANCE);
  }

  private boolean fitsDisk(long node, int shard, double fraction) {
    return disks.staysWithin(node, use(node).bytesArriving + disks.bytes(shard), fraction);
  }

  /// Returns whether a node must give up replicas although its moves succeed: its disk is filling
  /// up, or it has no memory for a split.
  boolean isOverfull(long node) {
    return isFillingUp(node) || staying(node) >= use(node).replicasMax;
  }

  private boolean isFillingUp(long node) {
    Use use = use(node);
    return disks.volumes().containsKey(node)
        && !disks.staysWithin(node, use.bytesArriving - use.bytesLeaving, DiskLimits.EVACUATE);
  }

  private int staying(long node) {
    return use(node).replicas - use(node).replicasLeaving;
  }

  /// Returns whether a replica of an {@link #isOverfull} node can go to another without making that
  /// one overfull.
  boolean relieves(long node, int shard) {
    return use(node).replicas + 1 < use(node).replicasMax
        && fitsDisk(node, shard, DiskLimits.BALANCE);
  }

  /// Ranks the replicas that an {@link #isOverfull} node could give up; the lowest goes first. That
  /// is the largest for a disk, and the cheapest to copy for memory.
  long evictionRank(long node, int shard) {
    return isFillingUp(node) ? -disks.bytes(shard) : disks.bytes(shard);
  }
}
