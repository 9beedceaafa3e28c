package io.halcyon.router.admin;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Defines and drops the placement rules behind SQL's tablespaces, and locates colocation groups.
///
/// Thread-safe; blocks. Methods throw `HalcyonException`: `Invalid` means that the request is
/// rejected, and any other failure may be retried.
public final class PlacementRules {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(20);

  /// @param leaderZone empty for no preference
  /// @param problem empty if the rule is met
  public record Rule(
      int group, String name, Map<String, String> labels, String leaderZone, String problem) {}

  private final ClusterAdmin admin;
  private final ClusterView view;

  public PlacementRules(ClusterAdmin admin, ClusterView view) {
    this.admin = admin;
    this.view = view;
  }

  /// Refuses a rule that is malformed, or that the nodes cannot meet at present; changes nothing.
  public void check(Map<String, String> labels, String leaderZone) {
    PlacementRule rule =
        PlacementRule.newBuilder().putAllLabels(labels).setLeaderZone(leaderZone).build();
    Placements.validate(rule);
    Placements.requireNodes(view.current().state(), rule);
  }

  /// Refuses new rules with these labels unless the first shards of all fit; changes nothing.
  public void checkRoomForNew(List<Map<String, String>> labels) {
    refuse("the tablespaces do", ShardCapacity.refusalOfNewGroups(view.current().state(), labels));
  }

  /// Refuses other labels for a group unless its shards fit on their nodes; changes nothing.
  public void checkRoomFor(int group, Map<String, String> labels) {
    refuse("its shards do", ShardCapacity.refusalOfLabels(view.current().state(), group, labels));
  }

  private static void refuse(String subject, Optional<String> refusal) {
    if (refusal.isPresent()) {
      throw new HalcyonException(
          new Failure.Invalid(subject + " not fit: afterwards " + refusal.get()));
    }
  }

  /// Creates or changes the named rule, and returns its placement group once this router can route
  /// to it. After a change of labels it waits up to a minute for the replicas to move; {@link
  /// #list} reports those that remain.
  ///
  /// @param group 0 for any
  public int define(String name, int group, Map<String, String> labels, String leaderZone) {
    var rule =
        PlacementRule.newBuilder()
            .setName(name)
            .setGroup(group)
            .putAllLabels(labels)
            .setLeaderZone(leaderZone);
    int defined = change(ChangePlacementRequest.newBuilder().setDefine(rule).build());
    var _ = await(state -> Placements.isContained(state, Placements.rule(state, defined)));
    return defined;
  }

  /// Drops a rule. Its shards are deleted later with all their data, so nothing may use the group.
  public void drop(int group) {
    change(ChangePlacementRequest.newBuilder().setDropGroup(group).build());
  }

  /// Returns the rules that are not dropped, as this router knows them.
  public List<Rule> list() {
    ClusterState state = view.current().state();
    return Lists.map(
        Placements.inUse(state),
        rule ->
            new Rule(
                rule.getGroup(),
                rule.getName(),
                rule.getLabelsMap(),
                rule.getLeaderZone(),
                Placements.problem(state, rule).orElse("")));
  }

  /// Returns the shard of each colocation group, by the group's number.
  public List<Integer> colocationShards() {
    ShardMap map = view.current();
    return IntStream.range(0, ColocationGroups.COUNT)
        .mapToObj(group -> map.ownerOf(ColocationGroups.token(group)))
        .toList();
  }

  /// Asks the nodes for the sizes of the colocation groups that have data.
  public Map<Integer, Long> colocatedBytes() {
    Map<Integer, Long> sizes = new HashMap<>();
    for (ReplicaStatus replica : admin.cluster().getReplicasList()) {
      replica
          .getColocatedBytesMap()
          .forEach((group, bytes) -> sizes.merge(group, bytes, Math::max));
    }
    return sizes;
  }

  /// Asks the nodes that hold some shards for their disks, and returns those that nothing may fill
  /// further.
  List<Long> fullNodes(Predicate<ShardRecord> shards) {
    return fullNodes(view.current().state(), admin.cluster().getCapacitiesList(), shards);
  }

  static List<Long> fullNodes(
      ClusterState state, List<NodeCapacity> nodes, Predicate<ShardRecord> shards) {
    Set<Long> holders = new HashSet<>();
    state.getShardsList().stream()
        .filter(shards)
        .map(ShardCapacity::holders)
        .forEach(holders::addAll);
    return nodes.stream()
        .filter(node ->
            (double) node.getDiskUsedBytes() > DiskLimits.REPAIR * (double) node.getDiskBytes())
        .map(NodeCapacity::getNode)
        .filter(holders::contains)
        .toList();
  }

  private int change(ChangePlacementRequest request) {
    ChangePlacementResponse changed = admin.changePlacement(request, TIMEOUT);
    if (!await(
        state ->
            state.getVersion() >= changed.getStateVersion()
                && Placements.rule(state, changed.getGroup()).getPhase()
                    != PlacementRule.Phase.CREATING)) {
      throw new HalcyonException(
          new Failure.Unavailable(
              "the placement rule is recorded but not in effect yet; see halcyon doctor"));
    }
    return changed.getGroup();
  }

  private boolean await(Predicate<ClusterState> condition) {
    for (long polls = TIMEOUT.dividedBy(POLL); !condition.test(view.current().state()); polls--) {
      if (polls == 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }
}
