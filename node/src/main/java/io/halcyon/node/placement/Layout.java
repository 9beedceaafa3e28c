package io.halcyon.node.placement;

import io.halcyon.core.id.ShardId;
import io.halcyon.node.movement.ShardSplits;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Who has which replicas once the moves under way are over. Immutable.
final class Layout {
  /// From the widest to the narrowest: what fails together.
  private static final List<String> LOCALITIES = List.of("region", "zone", "rack", "host");

  private final ClusterState state;
  private final Set<Long> leaving;
  private final Map<Long, NodeRecord> nodes = new LinkedHashMap<>();
  private final Map<Long, Integer> load = new LinkedHashMap<>();
  private final Map<Long, Integer> leads = new LinkedHashMap<>();

  /// @param lost nodes that are taken for lost
  Layout(ClusterState state, Set<Long> lost) {
    this.state = state;
    this.leaving = new HashSet<>(lost);
    for (NodeRecord node : state.getNodesList()) {
      nodes.put(node.getId(), node);
      if (node.getDecommissioning()) {
        leaving.add(node.getId());
      }
    }
    for (ShardRecord shard : state.getShardsList()) {
      hosts(shard).forEach(host -> load.merge(host, 1, Integer::sum));
      if (hasData(shard)) {
        leads.merge(leader(shard), 1, Integer::sum);
      }
    }
  }

  /// Returns the nodes that have a replica of a shard, the preferred leader first.
  static List<Long> replicas(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
  }

  /// Returns who will have a replica when the shard's move is over.
  static List<Long> hosts(ShardRecord shard) {
    List<Long> hosts = new ArrayList<>(replicas(shard));
    if (shard.hasMove()) {
      long to = shard.getMove().getTo();
      if (to != 0 && !hosts.contains(to)) {
        hosts.add(to);
      }
      hosts.remove(shard.getMove().getFrom());
    }
    return hosts;
  }

  /// Returns who will be the preferred leader when the shard's move is over; 0 if nobody.
  static long leader(ShardRecord shard) {
    long first = shard.getReplicasCount() == 0 ? 0 : shard.getReplicas(0).getNode();
    return shard.hasMove() && shard.getMove().getFrom() == first ? shard.getMove().getTo() : first;
  }

  /// Leading the system shard is little work, and every node's lease hangs on it: it does not count
  /// for balance.
  static boolean hasData(ShardRecord shard) {
    return shard.getId() != ShardId.SYSTEM.value();
  }

  /// Returns how many shards with data a node is to lead.
  int leads(long node) {
    return leads.getOrDefault(node, 0);
  }

  /// Returns the shards whose replicas are not being changed.
  List<ShardRecord> settled() {
    return state.getShardsList().stream()
        .filter(Predicate.not(ShardRecord::hasMove))
        .filter(shard -> !ShardSplits.involves(state, shard.getId()))
        .toList();
  }

  /// Returns those of them whose replicas are all on nodes that are up: of others no live one is
  /// taken away for balance.
  List<ShardRecord> whole() {
    return settled().stream().filter(shard -> hosts(shard).stream().allMatch(this::isUp)).toList();
  }

  /// Returns whether a shard can change its members, as far as is known.
  boolean hasMajority(ShardRecord shard) {
    return 2 * replicas(shard).stream().filter(this::isUp).count() > shard.getReplicasCount();
  }

  /// Returns the settled shards that can.
  List<ShardRecord> changeable() {
    return settled().stream().filter(this::hasMajority).toList();
  }

  boolean isUp(long node) {
    NodeRecord record = nodes.get(node);
    return record != null && record.getLiveness() == NodeRecord.Liveness.ACTIVE;
  }

  boolean leaving(long node) {
    return leaving.contains(node);
  }

  /// Returns the nodes that may be given replicas.
  List<Long> targets() {
    return nodes.values().stream()
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE && !node.getDraining())
        .map(NodeRecord::getId)
        .filter(Predicate.not(leaving::contains))
        .toList();
  }

  int load(long node) {
    return load.getOrDefault(node, 0);
  }

  /// Returns the best place for one more replica of a shard whose others are on `others`: where it
  /// shares least with them, then where least is.
  Optional<Long> place(Collection<Long> others) {
    return targets().stream()
        .filter(Predicate.not(others::contains))
        .max(
            Comparator.<Long>comparingLong(target -> spread(with(others, target)))
                .thenComparing(Comparator.comparingInt(this::load).reversed())
                .thenComparing(Comparator.reverseOrder()));
  }

  static List<Long> with(Collection<Long> nodes, long added) {
    List<Long> all = new ArrayList<>(nodes);
    all.add(added);
    return all;
  }

  static List<Long> without(Collection<Long> nodes, long removed) {
    return nodes.stream().filter(node -> node != removed).toList();
  }

  /// Returns how well replicas are spread over regions, zones, racks and hosts: the wider counts
  /// more. Nodes without a label share it.
  long spread(Collection<Long> among) {
    long sum = 0;
    for (String locality : LOCALITIES) {
      long distinct =
          among.stream()
              .map(nodes::get)
              .map(node -> node == null ? "" : node.getLabelsOrDefault(locality, ""))
              .distinct()
              .count();
      sum = sum * 16 + Math.min(distinct, 15);
    }
    return sum;
  }
}
