package io.halcyon.rpc.state;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.PlacementRule.Phase;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Reads the placement rules and the replication factor in a cluster state. Stateless.
public final class Placements {
  private static final String ZONE = "zone";
  private static final int TEXT_CHARS_MAX = 1_000;
  private static final int SYSTEM_REPLICAS = 5;

  private Placements() {}

  /// Returns a group's rule. Unpinned data has the empty rule, which every node matches.
  public static PlacementRule rule(ClusterState state, int group) {
    for (PlacementRule rule : state.getPlacement().getRulesList()) {
      if (rule.getGroup() == group) {
        return rule;
      }
    }
    return PlacementRule.getDefaultInstance();
  }

  /// Returns the rules that are not dropped.
  public static List<PlacementRule> inUse(ClusterState state) {
    return state.getPlacement().getRulesList().stream().filter(rule -> !isDropped(rule)).toList();
  }

  public static boolean isDropped(PlacementRule rule) {
    return rule.getPhase() == Phase.DROPPED || rule.getPhase() == Phase.REMOVING;
  }

  /// Returns whether a group is being added to the ring, which excludes other ring changes.
  public static boolean isCreating(ClusterState state) {
    return inUse(state).stream().anyMatch(rule -> rule.getPhase() == Phase.CREATING);
  }

  public static List<ShardRecord> shards(ClusterState state, int group) {
    return state.getShardsList().stream().filter(shard -> shard.getGroup() == group).toList();
  }

  /// Returns whether a node with these labels may hold replicas under a rule.
  public static boolean allows(PlacementRule rule, Map<String, String> labels) {
    return labels.entrySet().containsAll(rule.getLabelsMap().entrySet());
  }

  /// Returns whether a node is in a rule's leader zone; true if the rule names none.
  public static boolean prefersLeader(PlacementRule rule, NodeRecord node) {
    return rule.getLeaderZone().isEmpty()
        || rule.getLeaderZone().equals(node.getLabelsOrDefault(ZONE, ""));
  }

  /// @throws HalcyonException with `Invalid` if a requested rule is malformed
  public static void validate(PlacementRule rule) {
    if (rule.getGroup() < 0 || rule.getGroup() > PlacementGroups.MAX) {
      throw invalid("a placement group must be between 1 and " + PlacementGroups.MAX);
    }
    if (rule.containsLabels("") || rule.getLabelsMap().containsValue("")) {
      throw invalid("each label of a placement rule needs a key and a value");
    }
    String text = rule.getName() + text(rule.getLabelsMap()) + rule.getLeaderZone();
    if (text.length() > TEXT_CHARS_MAX || text.chars().anyMatch(Character::isISOControl)) {
      throw invalid(
          "a placement rule may have at most "
              + TEXT_CHARS_MAX
              + " characters, and no control characters");
    }
  }

  /// @throws HalcyonException with the rule's {@link #refusal}
  public static void requireNodes(ClusterState state, PlacementRule rule) {
    Optional<Failure> refusal = refusal(state, rule);
    if (refusal.isPresent()) {
      throw new HalcyonException(refusal.get());
    }
  }

  /// Returns why too few active nodes match a rule: `Unavailable` if enough do once the inactive
  /// ones are back, else `Invalid`.
  public static Optional<Failure> refusal(ClusterState state, PlacementRule rule) {
    Optional<String> shortage = shortage(state, rule, Placements::isActive);
    if (shortage.isEmpty()) {
      return Optional.empty();
    }
    String subject =
        "the placement rule (labels \"%s\", leader zone \"%s\")"
            .formatted(text(rule.getLabelsMap()), rule.getLeaderZone());
    if (shortage(state, rule, node -> true).isPresent()) {
      return Optional.of(new Failure.Invalid(subject + " cannot be met: " + shortage.get()));
    }
    String inactive =
        state.getNodesList().stream()
            .filter(node -> !isActive(node) && !node.getDecommissioning())
            .filter(node -> allows(rule, node.getLabelsMap()))
            .map(node -> "n" + node.getId())
            .collect(Collectors.joining(", "));
    return Optional.of(
        new Failure.Unavailable(
            "%s cannot be met at present: %s; retry after the return of %s"
                .formatted(subject, shortage.get(), inactive)));
  }

  private static boolean isActive(NodeRecord node) {
    return node.getLiveness() == NodeRecord.Liveness.ACTIVE;
  }

  private static HalcyonException invalid(String why) {
    return new HalcyonException(new Failure.Invalid(why));
  }

  /// Returns why the active nodes cannot satisfy a rule. A cluster that is smaller than its
  /// replication factor needs only as many nodes as its unpinned shards have.
  private static Optional<String> shortage(
      ClusterState state, PlacementRule rule, Predicate<NodeRecord> active) {
    List<NodeRecord> members = members(state);
    int needed = Math.max(1, Math.min(replication(state), oddFloor(members.size())));
    List<NodeRecord> matching =
        members.stream().filter(active).filter(node -> allows(rule, node.getLabelsMap())).toList();
    if (matching.size() < needed) {
      return Optional.of(
          "too few active nodes have its labels (%d of %d)".formatted(matching.size(), needed));
    }
    return matching.stream().anyMatch(node -> prefersLeader(rule, node))
        ? Optional.empty()
        : Optional.of("no active node with its labels is in its leader zone");
  }

  /// Returns how many replicas the system shard has in a cluster of so many members. Every node
  /// needs it to serve, so it survives two failures as soon as it can.
  public static int systemReplicas(int replication, int members) {
    return members >= SYSTEM_REPLICAS ? Math.max(replication, SYSTEM_REPLICAS) : replication;
  }

  /// Returns the nodes that are not decommissioned.
  public static List<NodeRecord> members(ClusterState state) {
    return state.getNodesList().stream().filter(node -> !node.getDecommissioning()).toList();
  }

  /// Returns the {@link #members(ClusterState)} that a rule allows.
  public static List<NodeRecord> members(ClusterState state, PlacementRule rule) {
    return members(state).stream().filter(node -> allows(rule, node.getLabelsMap())).toList();
  }

  /// Returns the replication factor; 1 if the state does not record it.
  public static int replication(ClusterState state) {
    return Integer.parseInt(state.getSettingsOrDefault(ClusterSettings.REPLICATION, "1"));
  }

  /// Returns how many replicas are useful on so many nodes: an even number tolerates no more
  /// failures than the odd one below it.
  public static int oddFloor(int nodes) {
    return nodes % 2 == 0 ? nodes - 1 : nodes;
  }

  /// Returns why a rule is not met at present. The text contains no name or label.
  public static Optional<String> problem(ClusterState state, PlacementRule rule) {
    return shortage(state, rule, Placements::isActive).or(() -> misplaced(state, rule));
  }

  private static Optional<String> misplaced(ClusterState state, PlacementRule rule) {
    Map<Long, NodeRecord> nodes = new HashMap<>();
    state.getNodesList().forEach(node -> nodes.put(node.getId(), node));
    for (ShardRecord shard : shards(state, rule.getGroup())) {
      boolean leaderInZone = rule.getLeaderZone().isEmpty();
      for (ReplicaRecord replica : shard.getReplicasList()) {
        NodeRecord node = nodes.getOrDefault(replica.getNode(), NodeRecord.getDefaultInstance());
        if (!allows(rule, node.getLabelsMap())) {
          return Optional.of(
              "s%d has yet to move off n%d, which lacks its labels"
                  .formatted(shard.getId(), replica.getNode()));
        }
        leaderInZone |= isActive(node) && prefersLeader(rule, node);
      }
      if (!leaderInZone) {
        return Optional.of("s%d has no active replica in its leader zone".formatted(shard.getId()));
      }
    }
    return Optional.empty();
  }

  /// Returns whether every replica of a group, and every learner, is on a node with the rule's
  /// labels.
  public static boolean isContained(ClusterState state, PlacementRule rule) {
    Set<Long> outside =
        state.getNodesList().stream()
            .filter(node -> !allows(rule, node.getLabelsMap()))
            .map(NodeRecord::getId)
            .collect(Collectors.toSet());
    return shards(state, rule.getGroup()).stream()
        .noneMatch(shard ->
            outside.contains(shard.getMove().getTo())
                || shard.getReplicasList().stream()
                    .map(ReplicaRecord::getNode)
                    .anyMatch(outside::contains));
  }

  /// Returns how many rules in use have a {@link #problem}.
  public static long unmet(ClusterState state) {
    return inUse(state).stream().filter(rule -> problem(state, rule).isPresent()).count();
  }

  /// Returns labels as `key=value,key=value`, sorted by key.
  public static String text(Map<String, String> labels) {
    return new TreeMap<>(labels)
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
  }
}
