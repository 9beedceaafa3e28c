package io.halcyon.node.placement;

import io.halcyon.core.id.ShardId;
import io.halcyon.node.movement.ShardSplits;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Who has which replicas once the moves under way are over. Not thread-safe.
final class Layout {
  /// From the widest to the narrowest: what fails together.
  private static final List<String> LOCALITIES = List.of("region", "zone", "rack", "host");

  private static final List<String> UNLABELLED = Collections.nCopies(LOCALITIES.size(), "");

  private final Set<Long> leaving;
  private final Map<Long, NodeRecord> nodes = new LinkedHashMap<>();
  private final Map<Long, Integer> load = new LinkedHashMap<>();
  private final Map<Long, Integer> leads = new LinkedHashMap<>();
  private final Map<Long, List<String>> localities = new HashMap<>();
  private final List<Long> targets;
  private final List<ShardRecord> settled = new ArrayList<>();
  private final List<ShardRecord> whole = new ArrayList<>();
  private final List<ShardRecord> changeable = new ArrayList<>();
  private final Map<Long, List<ShardRecord>> wholeByNode = new HashMap<>();
  private final Map<Integer, Long> spreadBounds = new HashMap<>();

  /// @param lost nodes that are taken for lost
  Layout(ClusterState state, Set<Long> lost) {
    this.leaving = new HashSet<>(lost);
    for (NodeRecord node : state.getNodesList()) {
      nodes.put(node.getId(), node);
      localities.put(
          node.getId(),
          LOCALITIES.stream().map(label -> node.getLabelsOrDefault(label, "")).toList());
      if (node.getDecommissioning()) {
        leaving.add(node.getId());
      }
    }
    this.targets =
        nodes.values().stream()
            .filter(node -> isUp(node.getId()) && !node.getDraining())
            .map(NodeRecord::getId)
            .filter(Predicate.not(leaving::contains))
            .toList();
    state.getShardsList().forEach(shard -> add(shard, ShardSplits.involves(state, shard.getId())));
  }

  private void add(ShardRecord shard, boolean splitting) {
    List<Long> hosts = hosts(shard);
    hosts.forEach(host -> load.merge(host, 1, Integer::sum));
    if (hasData(shard)) {
      leads.merge(leader(shard), 1, Integer::sum);
    }
    if (shard.hasMove() || splitting) {
      return;
    }
    settled.add(shard);
    int up = replicasUp(shard);
    if (2 * up > hosts.size()) {
      changeable.add(shard);
    }
    if (up == hosts.size()) {
      whole.add(shard);
      hosts.forEach(host -> wholeByNode.computeIfAbsent(host, _ -> new ArrayList<>()).add(shard));
    }
  }

  /// Returns a layout without shards, which is cheap and enough to tell which nodes are up.
  static Layout ofNodes(ClusterState state) {
    return new Layout(state.toBuilder().clearShards().build(), Set.of());
  }

  /// Returns the nodes that have a replica of a shard, the preferred leader first.
  static List<Long> replicas(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
  }

  /// Returns who will have a replica when the shard's move is over.
  static List<Long> hosts(ShardRecord shard) {
    List<Long> hosts = new ArrayList<>(shard.getReplicasCount() + 1);
    shard.getReplicasList().forEach(replica -> hosts.add(replica.getNode()));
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
    return settled;
  }

  /// Returns those of them whose replicas are all on nodes that are up: of others no live one is
  /// taken away for balance.
  List<ShardRecord> whole() {
    return whole;
  }

  /// Returns those of {@link #whole} that have a replica on a node.
  List<ShardRecord> wholeOn(long node) {
    return wholeByNode.getOrDefault(node, List.of());
  }

  /// Returns whether a shard can change its members, as far as is known.
  boolean hasMajority(ShardRecord shard) {
    return 2 * replicasUp(shard) > shard.getReplicasCount();
  }

  private int replicasUp(ShardRecord shard) {
    int up = 0;
    for (ReplicaRecord replica : shard.getReplicasList()) {
      up += isUp(replica.getNode()) ? 1 : 0;
    }
    return up;
  }

  /// Returns the settled shards that can.
  List<ShardRecord> changeable() {
    return changeable;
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
    return targets;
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
    return spread(among, among.size());
  }

  /// Returns an upper bound of the spread of so many replicas on nodes that are up.
  long spreadBound(int replicas) {
    return spreadBounds.computeIfAbsent(
        replicas, _ -> spread(nodes.keySet().stream().filter(this::isUp).toList(), replicas));
  }

  private long spread(Collection<Long> among, int distinctMax) {
    long sum = 0;
    List<String> distinct = new ArrayList<>(distinctMax);
    for (int level = 0; level < LOCALITIES.size(); level++) {
      distinct.clear();
      for (Long node : among) {
        String label = localities.getOrDefault(node, UNLABELLED).get(level);
        if (distinct.size() < distinctMax && !distinct.contains(label)) {
          distinct.add(label);
        }
      }
      sum = sum * 16 + Math.min(distinct.size(), 15);
    }
    return sum;
  }
}
