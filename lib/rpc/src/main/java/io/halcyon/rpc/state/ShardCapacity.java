package io.halcyon.rpc.state;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// How many data shards the memory of a placement group's nodes holds, if balancing arranges them.
///
/// @param rule the rule that selects the nodes; the empty one for the whole cluster
/// @param groups the placement groups that have no other nodes
/// @param shards the data shards of those groups
/// @param shardsMax how many fit with room to rebuild one lost node. If every node has every shard,
///   only a new node can replace a lost one, so no room is kept
/// @param shardsMaxWithoutReserve how many fit without that room
public record ShardCapacity(
    PlacementRule rule,
    Set<Integer> groups,
    int shards,
    int shardsMax,
    int shardsMaxWithoutReserve) {
  /// Stands for the limit of a node that has not reported one.
  private static final int UNLIMITED = 1 << 20;

  /// Returns the capacity of the whole cluster, then that of each rule in use.
  public static List<ShardCapacity> of(ClusterState state) {
    Map<Long, Integer> held = replicasByNode(state);
    // A node that is down and empty has most likely been replaced.
    List<NodeRecord> members =
        Placements.members(state).stream()
            .filter(node ->
                node.getLiveness() != NodeRecord.Liveness.DOWN || held.containsKey(node.getId()))
            .toList();
    Map<Integer, Set<NodeRecord>> nodes = new TreeMap<>();
    nodes.put(PlacementGroups.UNPINNED, Set.copyOf(members));
    for (PlacementRule rule : state.getPlacement().getRulesList()) {
      nodes.put(
          rule.getGroup(),
          members.stream()
              .filter(node -> Placements.allows(rule, node.getLabelsMap()))
              .collect(Collectors.toSet()));
    }
    return nodes.keySet().stream()
        .filter(group -> !Placements.isDropped(Placements.rule(state, group)))
        .map(group -> of(state, Placements.rule(state, group), nodes))
        .toList();
  }

  private static ShardCapacity of(
      ClusterState state, PlacementRule rule, Map<Integer, Set<NodeRecord>> nodesByGroup) {
    Set<NodeRecord> nodes = nodesByGroup.getOrDefault(rule.getGroup(), Set.of());
    Set<Integer> groups =
        nodesByGroup.entrySet().stream()
            .filter(group -> nodes.containsAll(group.getValue()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    long shards =
        state.getShardsList().stream()
            .filter(shard -> shard.getId() != ShardId.SYSTEM.value())
            .filter(shard -> groups.contains(shard.getGroup()))
            .count();
    int replication =
        Math.max(1, Math.min(Placements.replication(state), Placements.oddFloor(nodes.size())));
    int system =
        groups.contains(PlacementGroups.UNPINNED)
            ? Placements.systemReplicas(replication, nodes.size())
            : 0;
    List<Integer> limits =
        nodes.stream().map(ShardCapacity::replicasMax).sorted(Comparator.reverseOrder()).toList();
    int whole = fitting(limits, replication, system);
    if (replication == 1 || nodes.size() == replication) {
      return new ShardCapacity(rule, groups, (int) shards, whole, whole);
    }
    // The free place on each node lets replicas change places, if the only nodes with room already
    // have the shard that is being rebuilt.
    List<Integer> survivors = limits.stream().skip(1).map(limit -> limit - 1).toList();
    return new ShardCapacity(
        rule, groups, (int) shards, fitting(survivors, replication, system), whole);
  }

  /// Returns the most data shards that fit beside the system shard's replicas. A node has at most
  /// one replica of each shard, however large it is.
  private static int fitting(List<Integer> limits, int replication, int systemReplicas) {
    int system = Math.min(systemReplicas, limits.size());
    int fits = 0;
    int tooMany = UNLIMITED;
    while (tooMany - fits > 1) {
      int shards = (fits + tooMany) / 2;
      int each = shards + Math.min(1, system);
      long places = limits.stream().mapToLong(limit -> Math.min(limit, each)).sum();
      if (places >= (long) replication * shards + system) {
        fits = shards;
      } else {
        tooMany = shards;
      }
    }
    return fits;
  }

  /// Returns how many replicas a node may have; very many if it has not reported its limit.
  public static int replicasMax(NodeRecord node) {
    return node.getReplicasMax() == 0 ? UNLIMITED : node.getReplicasMax();
  }

  /// Returns how many replicas each node has open, including both ends of a move.
  public static Map<Long, Integer> replicasByNode(ClusterState state) {
    Map<Long, Integer> held = new HashMap<>();
    state
        .getShardsList()
        .forEach(shard -> holders(shard).forEach(node -> held.merge(node, 1, Integer::sum)));
    return held;
  }

  /// Returns the nodes that have a replica of a shard or are receiving one.
  public static List<Long> holders(ShardRecord shard) {
    List<Long> nodes = new ArrayList<>(shard.getReplicasCount() + 1);
    shard.getReplicasList().forEach(replica -> nodes.add(replica.getNode()));
    long to = shard.getMove().getTo();
    if (to != 0 && !nodes.contains(to)) {
      nodes.add(to);
    }
    return nodes;
  }

  /// Returns why a placement group cannot have one more shard; empty if it can.
  public static Optional<String> refusal(ClusterState state, int group) {
    return of(state).stream()
        .filter(
            capacity -> capacity.groups.contains(group) && capacity.shards >= capacity.shardsMax)
        .findFirst()
        .map(capacity -> capacity.describe(capacity.shardsMax));
  }

  /// Returns why the shards would not fit after a change of nodes, rules or the replication factor;
  /// empty if they do, or if the change takes no room away.
  public static Optional<String> refusal(ClusterState before, ClusterState after) {
    Map<Integer, Integer> missing = new HashMap<>();
    of(before).forEach(capacity -> missing.put(capacity.rule.getGroup(), capacity.missing()));
    return of(after).stream()
        .filter(capacity -> capacity.missing() > missing.getOrDefault(capacity.rule.getGroup(), 0))
        .findFirst()
        .map(capacity -> capacity.describe(capacity.shardsMaxWithoutReserve));
  }

  /// Returns why new placement groups with these labels would not all get their first shard; empty
  /// if they would.
  public static Optional<String> refusalOfNewGroups(
      ClusterState state, List<Map<String, String>> labels) {
    ClusterState.Builder after = state.toBuilder();
    for (int i = 0; i < labels.size(); i++) {
      // No real group has this number.
      int group = PlacementGroups.MAX + 1 + i;
      after.getPlacementBuilder().addRulesBuilder().setGroup(group).putAllLabels(labels.get(i));
      after.addShardsBuilder().setId(Integer.MAX_VALUE - i).setGroup(group);
    }
    return of(after.build()).stream()
        .filter(capacity -> Collections.max(capacity.groups) > PlacementGroups.MAX)
        .filter(capacity -> capacity.shards > capacity.shardsMax)
        .findFirst()
        .map(capacity -> capacity.describe(capacity.shardsMax));
  }

  /// Returns why a group's shards would not fit on the nodes with other labels; empty if they
  /// would.
  public static Optional<String> refusalOfLabels(
      ClusterState state, int group, Map<String, String> labels) {
    ClusterState.Builder after = state.toBuilder();
    after.getPlacementBuilder().getRulesBuilderList().stream()
        .filter(rule -> rule.getGroup() == group)
        .forEach(rule -> rule.clearLabels().putAllLabels(labels));
    return refusal(state, after.build());
  }

  /// Returns the fraction of the capacity that is used; 0 without nodes, which is another problem.
  public double ratio() {
    return shardsMax == 0 ? 0 : (double) shards / shardsMax;
  }

  private int missing() {
    return Math.max(0, shards - shardsMaxWithoutReserve);
  }

  private String describe(int most) {
    return "the memory of the nodes%s holds %d shards%s, and there are %d; add nodes, or give them more memory"
        .formatted(
            rule.getLabelsCount() == 0 ? "" : " with " + Placements.text(rule.getLabelsMap()),
            most,
            most < shardsMaxWithoutReserve ? " with room to rebuild a lost node" : "",
            shards);
  }
}
