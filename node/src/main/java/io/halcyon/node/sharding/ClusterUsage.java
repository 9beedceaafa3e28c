package io.halcyon.node.sharding;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.MachineLoad;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.VnodeLoad;
import io.halcyon.rpc.state.ColocationUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// The sizes and load that the nodes report in one poll.
///
/// @param shards the data shards whose leader reported
/// @param machines the load of each node's machine, by node id
record ClusterUsage(Ring ring, List<ShardUsage> shards, Map<Long, MachineLoad> machines) {
  /// @param reports by node id, without the nodes that did not respond
  static ClusterUsage of(ClusterState state, Map<Long, GetClusterResponse> reports) {
    Map<Long, MachineLoad> machines = new TreeMap<>();
    reports.forEach((node, report) -> {
      if (report.hasMachine()) {
        machines.put(node, report.getMachine());
      }
    });
    Map<Integer, List<ReplicaStatus>> healthy =
        reports.values().stream()
            .flatMap(report -> report.getReplicasList().stream())
            .filter(replica -> replica.getProblem().isEmpty())
            .collect(Collectors.groupingBy(ReplicaStatus::getShard));
    Ring ring = RingCodec.parse(state.getRing());
    Map<Integer, Double> shares = shares(ring);
    List<ShardUsage> shards = new ArrayList<>();
    for (ShardRecord shard : state.getShardsList()) {
      Double share = shares.get(shard.getId());
      if (share != null) {
        usage(shard, share, ring, healthy.getOrDefault(shard.getId(), List.of()))
            .ifPresent(shards::add);
      }
    }
    return new ClusterUsage(ring, List.copyOf(shards), machines);
  }

  /// Returns each shard's share of its placement group's tokens. Virtual nodes differ in width.
  static Map<Integer, Double> shares(Ring whole) {
    Map<Integer, Double> shares = new TreeMap<>();
    for (int group : whole.groups()) {
      Ring ring = whole.ofGroup(group);
      for (int i = 0; i < ring.size(); i++) {
        shares.merge(ring.shard(i).value(), ring.width(i), Double::sum);
      }
    }
    return shares;
  }

  /// Returns the part that concerns one placement group.
  ClusterUsage ofGroup(int group) {
    return new ClusterUsage(
        ring, Lists.filter(shards, shard -> shard.record().getGroup() == group), machines);
  }

  private static Optional<ShardUsage> usage(
      ShardRecord shard, double share, Ring ring, List<ReplicaStatus> healthy) {
    List<Long> unhealthy =
        shard.getReplicasList().stream()
            .map(ReplicaRecord::getNode)
            .filter(node -> healthy.stream().noneMatch(replica -> replica.getNode() == node))
            .toList();
    // For half a minute after a split, the sample still has requests for the other half.
    LongPredicate owned = token -> ring.ownerIdOf(token) == shard.getId();
    return healthy.stream()
        .filter(replica -> replica.getLeaderNode() == replica.getNode())
        .max(Comparator.comparingLong(ReplicaStatus::getTerm))
        .map(leader ->
            new ShardUsage(
                shard,
                leader.getNode(),
                share,
                hasEstimate(leader) ? leader.getOwnedBytes() : leader.getStoreBytes(),
                leader.getPurging() && !hasEstimate(leader),
                load(leader.getLoad(), owned),
                ColocationUsage.of(List.of(leader), ring),
                unhealthy));
  }

  private static boolean hasEstimate(ReplicaStatus leader) {
    return leader.getOwnedBytes() > 0;
  }

  private static ShardUsage.Load load(ReplicaLoad load, LongPredicate owned) {
    double scansOfFormerGroups =
        load.getColocationGroupsList().stream()
            .filter(group -> !owned.test(ColocationGroups.token(group.getGroup())))
            .mapToDouble(group -> group.getRate() - group.getKeyRate())
            .sum();
    return new ShardUsage.Load(
        keyRate(load, owned) + load.getRangeRate() + load.getRowRate() - scansOfFormerGroups,
        hottestKeyRate(load, owned),
        load.getFanOutRate(),
        load.getRowRate());
  }

  private static double keyRate(ReplicaLoad load, LongPredicate owned) {
    return load.getVnodesList().stream()
        .filter(vnode -> owned.test(vnode.getToken()))
        .mapToDouble(VnodeLoad::getRate)
        .sum();
  }

  private static double hottestKeyRate(ReplicaLoad load, LongPredicate owned) {
    return load.getHotKeysList().stream()
        .filter(key -> owned.test(StoredKey.token(key.getKey().toByteArray())))
        .mapToDouble(KeyLoad::getRate)
        .max()
        .orElse(0);
  }

  /// Returns a quantity's sum over one placement group, extrapolated from the shards that reported.
  double total(ToDoubleFunction<ShardUsage> quantity) {
    return shards.stream().mapToDouble(quantity).sum()
        / shards.stream().mapToDouble(ShardUsage::share).sum();
  }
}
