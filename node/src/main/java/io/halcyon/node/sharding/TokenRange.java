package io.halcyon.node.sharding;

import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.proto.v1.ColocationGroupLoad;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.VnodeLoad;
import io.halcyon.rpc.state.ColocationUsage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The unit of balancing: a virtual node or, where several colocation groups in use share one, the
/// part of it that has one of them.
///
/// @param last inclusive
/// @param group its colocation group, or {@link ColocationGroups#NONE}
/// @param rate requests per second: those of the group, and those for other single keys
/// @param groupBytes the size of the group
record TokenRange(long first, long last, int shard, int group, double rate, long groupBytes) {
  boolean hasGroup() {
    return group != ColocationGroups.NONE;
  }

  /// Divides a ring. The rates are sums over all replicas: followers serve stale reads, and the
  /// sample of a former leader or owner still has part of the last half minute.
  static List<TokenRange> of(Ring ring, Collection<ReplicaStatus> replicas) {
    double[] spreadRates = new double[ring.size()];
    Map<Integer, Double> groupRates = new HashMap<>();
    for (ReplicaStatus replica : replicas) {
      for (VnodeLoad vnode : replica.getLoad().getVnodesList()) {
        spreadRates[ring.entryOf(vnode.getToken())] += vnode.getRate();
      }
      for (ColocationGroupLoad load : replica.getLoad().getColocationGroupsList()) {
        spreadRates[ring.entryOf(ColocationGroups.token(load.getGroup()))] -= load.getKeyRate();
        groupRates.merge(load.getGroup(), load.getRate(), Double::sum);
      }
    }
    Map<Integer, Long> groupBytes = new HashMap<>();
    ColocationUsage.of(replicas, ring)
        .forEach(usage -> groupBytes.put(usage.group(), usage.bytes()));
    SortedMap<Long, Integer> groups = new TreeMap<>(Long::compareUnsigned);
    for (Set<Integer> inUse : List.of(groupRates.keySet(), groupBytes.keySet())) {
      inUse.forEach(group -> groups.put(ColocationGroups.token(group), group));
    }
    Ring fine = ring.cutAt(sharing(ring, groups.keySet()));
    Map<Integer, Integer> groupOfEntry = new HashMap<>();
    groups.forEach((token, group) -> groupOfEntry.put(fine.entryOf(token), group));
    List<TokenRange> ranges = new ArrayList<>();
    for (int i = 0; i < fine.size(); i++) {
      int vnode = ring.entryOf(fine.token(i));
      int group = groupOfEntry.getOrDefault(i, ColocationGroups.NONE);
      double spread = Math.max(0, spreadRates[vnode]) * fine.width(i) / ring.width(vnode);
      ranges.add(
          new TokenRange(
              fine.token(i),
              fine.token((i + 1) % fine.size()) - 1,
              fine.shard(i).value(),
              group,
              spread + groupRates.getOrDefault(group, 0.0),
              groupBytes.getOrDefault(group, 0L)));
    }
    return ranges;
  }

  /// Returns those of some ascending tokens that are in the same virtual node as the one before.
  private static List<Long> sharing(Ring ring, Collection<Long> tokens) {
    List<Long> sharing = new ArrayList<>();
    int previous = -1;
    for (long token : tokens) {
      if (ring.entryOf(token) == previous) {
        sharing.add(token);
      }
      previous = ring.entryOf(token);
    }
    return sharing;
  }
}
