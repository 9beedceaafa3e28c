package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Balances leaders across nodes by reordering replicas. A shard's first replica is its preferred
/// leader, and leadership follows that preference automatically.
final class LeaderPreference {
  private static final int UNEVEN = 2;

  private LeaderPreference() {}

  /// Returns the state with the preferred leaders of some shards changed; the same state if leaders
  /// are balanced.
  static ClusterState evened(ClusterState state, Layout layout) {
    for (ShardRecord shard : layout.settled()) {
      for (int i = 1; i < shard.getReplicasCount(); i++) {
        if (betterLedBy(shard.getReplicas(i).getNode(), shard, layout)) {
          return preferring(state, shard, i);
        }
      }
    }
    return alongChain(state, layout);
  }

  /// Passes leaderships along a chain of nodes, from one that leads two more than the last. Only
  /// the two ends' counts change. Without this, a node that shares no shard with the busiest one
  /// could stay without any.
  private static ClusterState alongChain(ClusterState state, Layout layout) {
    List<Long> mostFirst =
        layout.targets().stream()
            .sorted(Comparator.comparingInt(layout::leads).reversed())
            .toList();
    if (mostFirst.isEmpty()
        || layout.leads(mostFirst.getFirst()) - layout.leads(mostFirst.getLast()) < UNEVEN) {
      return state;
    }
    Map<Long, List<Transfer>> transfers = transfers(layout);
    // Later starts lead no more shards, so a node that was searched in one pass helps none of them.
    Set<Long> seen = new HashSet<>();
    for (long start : mostFirst) {
      Map<Long, Transfer> reachedBy = new HashMap<>();
      Deque<Long> open = new ArrayDeque<>(seen.add(start) ? List.of(start) : List.of());
      while (!open.isEmpty()) {
        for (Transfer transfer : transfers.getOrDefault(open.remove(), List.of())) {
          if (seen.add(transfer.to())) {
            if (layout.leads(start) - layout.leads(transfer.to()) >= UNEVEN) {
              return applied(state, transfer, reachedBy);
            }
            reachedBy.put(transfer.to(), transfer);
            open.add(transfer.to());
          }
        }
      }
    }
    return state;
  }

  /// A change of a shard's preferred leader to the replica at an index.
  private record Transfer(ShardRecord shard, int replica) {
    long to() {
      return shard.getReplicas(replica).getNode();
    }
  }

  /// Returns the transfers that balancing may make, by the node that would lose the leadership.
  private static Map<Long, List<Transfer>> transfers(Layout layout) {
    Set<Long> targets = Set.copyOf(layout.targets());
    Map<Long, List<Transfer>> transfers = new HashMap<>();
    for (ShardRecord shard : layout.fullyAvailable()) {
      long leader = Layout.leader(shard);
      for (int i = 1; i < shard.getReplicasCount() && Layout.hasData(shard); i++) {
        Transfer transfer = new Transfer(shard, i);
        if (targets.contains(transfer.to())
            && layout.prefersLeader(shard.getGroup(), transfer.to())
                == layout.prefersLeader(shard.getGroup(), leader)) {
          transfers.computeIfAbsent(leader, _ -> new ArrayList<>()).add(transfer);
        }
      }
    }
    return transfers;
  }

  private static ClusterState applied(
      ClusterState state, Transfer last, Map<Long, Transfer> reachedBy) {
    ClusterState after = state;
    for (Transfer each = last; each != null; each = reachedBy.get(Layout.leader(each.shard()))) {
      after = preferring(after, each.shard(), each.replica());
    }
    return after;
  }

  /// Returns whether a node should lead the shard: for the leader zone, or else to balance leaders.
  static boolean betterLedBy(long node, ShardRecord shard, Layout layout) {
    long leader = Layout.leader(shard);
    boolean inZone = layout.prefersLeader(shard.getGroup(), node);
    if (inZone != layout.prefersLeader(shard.getGroup(), leader)) {
      return inZone;
    }
    return Layout.hasData(shard)
        && layout.leads(leader) - layout.leads(node) >= UNEVEN
        && layout.targets().containsAll(List.of(leader, node));
  }

  static ClusterState preferring(ClusterState state, ShardRecord shard, int replica) {
    List<ReplicaRecord> order = new ArrayList<>(shard.getReplicasList());
    Collections.swap(order, 0, replica);
    ShardRecord after = shard.toBuilder().clearReplicas().addAllReplicas(order).build();
    return state.toBuilder().setShards(state.getShardsList().indexOf(shard), after).build();
  }
}
