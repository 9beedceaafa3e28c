package io.halcyon.rpc.state;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.proto.v1.ColocationGroupLoad;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// The size and load of a colocation group, as the leader of its shard reports them. Rates are
/// sampled requests per second over the last 30 seconds.
///
/// @param leader the node that leads `shard`
/// @param bytes the approximate size of the newest versions
/// @param keyRate the part of `rate` that is for single keys
public record ColocationUsage(
    int group, int shard, long leader, long bytes, double rate, double keyRate) {
  /// Returns the groups that have data or requests, ascending. A group is missing if its shard has
  /// no leader among `replicas`.
  ///
  /// @param ring says which shard owns a group now. For half a minute after a split or move, the
  ///   former owner still reports requests.
  public static List<ColocationUsage> of(Collection<ReplicaStatus> replicas, Ring ring) {
    Map<Integer, ReplicaStatus> leaders = new HashMap<>();
    for (ReplicaStatus replica : replicas) {
      if (replica.getProblem().isEmpty() && replica.getLeaderNode() == replica.getNode()) {
        leaders.merge(
            replica.getShard(),
            replica,
            BinaryOperator.maxBy(Comparator.comparingLong(ReplicaStatus::getTerm)));
      }
    }
    return leaders.values().stream()
        .flatMap(leader -> reportedBy(leader).stream())
        .filter(usage -> ring.ownerIdOf(ColocationGroups.token(usage.group())) == usage.shard())
        .sorted(Comparator.comparingInt(ColocationUsage::group))
        .toList();
  }

  /// Returns the groups of a router's report; see {@link #of(Collection, Ring)}.
  public static List<ColocationUsage> of(GetClusterResponse cluster) {
    RingRecord record = cluster.getState().getRing();
    if (record.getTokensCount() == 0) {
      return List.of();
    }
    Ring ring =
        Ring.of(
            new Epoch(record.getEpoch()),
            record.getTokensList().stream().mapToLong(Long::longValue).toArray(),
            record.getShardsList().stream().mapToInt(Integer::intValue).toArray());
    return of(cluster.getReplicasList(), ring);
  }

  private static List<ColocationUsage> reportedBy(ReplicaStatus leader) {
    Map<Integer, ColocationGroupLoad> loads = new HashMap<>();
    leader.getLoad().getColocationGroupsList().forEach(load -> loads.put(load.getGroup(), load));
    TreeSet<Integer> groups = new TreeSet<>(loads.keySet());
    groups.addAll(leader.getColocatedBytesMap().keySet());
    return groups.stream()
        .map(group -> {
          ColocationGroupLoad load =
              loads.getOrDefault(group, ColocationGroupLoad.getDefaultInstance());
          return new ColocationUsage(
              group,
              leader.getShard(),
              leader.getNode(),
              leader.getColocatedBytesOrDefault(group, 0),
              load.getRate(),
              load.getKeyRate());
        })
        .toList();
  }
}
