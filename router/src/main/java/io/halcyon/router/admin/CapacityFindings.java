package io.halcyon.router.admin;

import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Warns before the nodes' memory or disks stop a cluster's growth or repair. Pure.
final class CapacityFindings {
  private static final double NEARLY_FULL = 0.8;
  private static final String MORE_MEMORY = "add nodes, or restart the nodes with more memory";
  private static final String MORE_DISK = "add nodes, enlarge the volumes, or delete data";

  private CapacityFindings() {}

  static List<Finding> of(GetClusterResponse cluster) {
    ClusterState state = cluster.getState();
    Map<Long, Integer> held = ShardCapacity.replicasByNode(state);
    List<Finding> findings = new ArrayList<>();
    ShardCapacity.of(state).forEach(capacity -> shards(capacity).ifPresent(findings::add));
    for (NodeRecord node : Placements.members(state)) {
      replicas(node, held.getOrDefault(node.getId(), 0)).ifPresent(findings::add);
    }
    cluster.getCapacitiesList().forEach(capacity -> disk(capacity).ifPresent(findings::add));
    rebuild(cluster).ifPresent(findings::add);
    return findings;
  }

  private static Optional<Finding> shards(ShardCapacity capacity) {
    int group = capacity.rule().getGroup();
    if (capacity.ratio() <= NEARLY_FULL) {
      return Optional.empty();
    }
    return warning(
        group == PlacementGroups.UNPINNED ? "cluster" : "placement group " + group,
        "has %d shards, and the memory of its nodes holds %d: %s"
            .formatted(
                capacity.shards(),
                capacity.shardsMax(),
                capacity.shards() < capacity.shardsMax()
                    ? "splits will stop there"
                    : "none can split"),
        MORE_MEMORY);
  }

  private static Optional<Finding> replicas(NodeRecord node, int held) {
    int most = ShardCapacity.replicasMax(node);
    return held < most
        ? Optional.empty()
        : warning(
            "n" + node.getId(),
            "has %d replicas, and its memory holds %d: it gets no more, not even in a repair"
                .formatted(held, most),
            MORE_MEMORY);
  }

  private static Optional<Finding> disk(NodeCapacity node) {
    double used = (double) node.getDiskUsedBytes() / (double) Math.max(1, node.getDiskBytes());
    if (used < DiskLimits.WARNING) {
      return Optional.empty();
    }
    String effect;
    if (used > DiskLimits.REPAIR) {
      effect = "it gets no replicas, not even in a repair, and gives its own to nodes with room";
    } else if (used > DiskLimits.EVACUATE) {
      effect =
          "it gives replicas to nodes with room, and repairs stop at " + percent(DiskLimits.REPAIR);
    } else {
      effect = "balancing gives it no replicas beyond " + percent(DiskLimits.BALANCE);
    }
    return warning(
        "n" + node.getNode(),
        "its disk is %s full: %s".formatted(percent(used), effect),
        MORE_DISK);
  }

  /// Reports that the largest node's replicas would not fit on the other disks. That is known only
  /// while every node reports its disk.
  private static Optional<Finding> rebuild(GetClusterResponse cluster) {
    ClusterState state = cluster.getState();
    Set<Long> members =
        Placements.members(state).stream().map(NodeRecord::getId).collect(Collectors.toSet());
    List<NodeCapacity> disks =
        cluster.getCapacitiesList().stream()
            .filter(node -> members.contains(node.getNode()) && node.getDiskBytes() > 0)
            .toList();
    int replication = Placements.replication(state);
    if (disks.size() < members.size() || replication == 1 || members.size() <= replication) {
      return Optional.empty();
    }
    Map<Long, Long> stored =
        cluster.getReplicasList().stream()
            .collect(
                Collectors.toMap(ReplicaStatus::getNode, ReplicaStatus::getStoreBytes, Long::sum));
    double room = disks.stream().mapToDouble(CapacityFindings::room).sum();
    return disks.stream()
        .filter(node -> stored.getOrDefault(node.getNode(), 0L) > room - room(node))
        .findFirst()
        .flatMap(node ->
            warning(
                "cluster",
                "the other disks have no room to rebuild n%d if it is lost"
                    .formatted(node.getNode()),
                MORE_DISK));
  }

  private static double room(NodeCapacity node) {
    return Math.max(
        0, DiskLimits.REPAIR * (double) node.getDiskBytes() - (double) node.getDiskUsedBytes());
  }

  private static String percent(double fraction) {
    return (int) (100 * fraction) + " %";
  }

  private static Optional<Finding> warning(String where, String what, String advice) {
    return Optional.of(new Finding(Severity.WARNING, where, what, advice));
  }
}
