package io.halcyon.node.rebalance;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.placement.Layout;
import io.halcyon.node.placement.Placement;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.PlacementRule.Phase;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Applies requests to the placement rules and the replication factor in the cluster state. Every
/// request is idempotent. Pure.
public final class RuleRecords {

  private static final Set<Integer> REPLICATION_FACTORS = Set.of(1, 3, 5, 7);

  private RuleRecords() {}

  /// @throws HalcyonException with `Invalid` if the request is wrong or cannot be met, with
  ///   `Unavailable` if a rule must wait for a ring change, or for nodes that are down or drained
  public static ClusterState changed(
      ClusterState state, ChangePlacementRequest request, long nowMillis) {
    return switch (request.getChangeCase()) {
      case DEFINE -> defined(state, request.getDefine());
      case DROP_GROUP -> dropped(state, Placements.rule(state, request.getDropGroup()), nowMillis);
      case REPLICATION -> replicated(state, request.getReplication());
      case CHANGE_NOT_SET -> throw invalid("no change was specified");
    };
  }

  /// Returns the rule in use with the given name.
  public static Optional<PlacementRule> named(ClusterState state, String name) {
    return Placements.inUse(state).stream().filter(rule -> rule.getName().equals(name)).findAny();
  }

  /// Returns the state with the rule of an existing group replaced.
  public static ClusterState with(ClusterState state, PlacementRule.Builder rule) {
    int index =
        state.getPlacement().getRulesList().indexOf(Placements.rule(state, rule.getGroup()));
    return state.toBuilder()
        .setPlacement(state.getPlacement().toBuilder().setRules(index, rule))
        .build();
  }

  private static ClusterState defined(ClusterState state, PlacementRule wanted) {
    if (wanted.getName().isEmpty()) {
      throw invalid("a placement rule needs a name");
    }
    Placements.validate(wanted);
    PlacementRule before =
        named(state, wanted.getName())
            .or(() -> revivable(state, wanted))
            .orElse(PlacementRule.getDefaultInstance());
    if (!hasWantedGroup(before, wanted) && before.getGroup() != PlacementGroups.UNPINNED) {
      throw invalid(
          "placement rule \"%s\" exists as group %d, not %d"
              .formatted(wanted.getName(), before.getGroup(), wanted.getGroup()));
    }
    PlacementRule.Builder rule =
        before.toBuilder()
            .setName(wanted.getName())
            .clearLabels()
            .putAllLabels(wanted.getLabelsMap())
            .setLeaderZone(wanted.getLeaderZone());
    if (before.getPhase() == Phase.DROPPED) {
      rule.setPhase(Phase.ACTIVE).clearDroppedMillis();
    }
    if (rule.build().equals(before)) {
      return state;
    }
    Placements.requireNodes(state, wanted);
    return before.getGroup() == PlacementGroups.UNPINNED
        ? created(state, rule.setGroup(freeGroup(state, wanted.getGroup())))
        : fitting(state, with(state, rule), "the placement rule");
  }

  /// Finds a dropped rule that can be reused. The labels must match, or the dropped group's old
  /// versions would move with its shards.
  private static Optional<PlacementRule> revivable(ClusterState state, PlacementRule wanted) {
    return state.getPlacement().getRulesList().stream()
        .filter(rule -> rule.getPhase() == Phase.DROPPED && hasWantedGroup(rule, wanted))
        .filter(rule -> rule.getName().equals(wanted.getName()))
        .filter(rule -> rule.getLabelsMap().equals(wanted.getLabelsMap()))
        .findFirst();
  }

  private static boolean hasWantedGroup(PlacementRule rule, PlacementRule wanted) {
    return wanted.getGroup() == 0 || wanted.getGroup() == rule.getGroup();
  }

  private static int freeGroup(ClusterState state, int wanted) {
    if (wanted != 0) {
      PlacementRule holder = Placements.rule(state, wanted);
      if (holder.getGroup() == wanted) {
        throw invalid(
            "placement group %d belongs to rule \"%s\"".formatted(wanted, holder.getName()));
      }
      return wanted;
    }
    return IntStream.range(0, PlacementGroups.MAX)
        .map(turn -> (state.getPlacement().getLastGroup() + turn) % PlacementGroups.MAX + 1)
        .filter(group -> Placements.rule(state, group).getGroup() != group)
        .findFirst()
        .orElseThrow(() ->
            invalid(
                "a cluster has at most "
                    + PlacementGroups.MAX
                    + " placement rules, including recently dropped ones"));
  }

  private static ClusterState created(ClusterState state, PlacementRule.Builder rule) {
    if (RingPlans.isChanging(state)) {
      throw new HalcyonException(
          new Failure.Unavailable(
              "a new placement rule must wait for the split or ring change in progress; see halcyon admin rebalance status"));
    }
    ClusterState.Builder after = state.toBuilder();
    after
        .getPlacementBuilder()
        .setLastGroup(rule.getGroup())
        .addRules(rule.setPhase(Phase.CREATING));
    ClusterState founded = RingPlans.withNewShard(after.build(), rule.getGroup());
    if (founded.getShardsList().getLast().getReplicasCount()
        < Placement.replicasOfNewShard(state, PlacementGroups.UNPINNED)) {
      throw new HalcyonException(
          new Failure.Unavailable(
              "placement rule \"%s\" cannot be met while nodes with its labels are drained; undrain them and retry"
                  .formatted(rule.getName())));
    }
    return founded;
  }

  private static ClusterState dropped(ClusterState state, PlacementRule rule, long nowMillis) {
    return switch (rule.getPhase()) {
      case CREATING ->
          throw new HalcyonException(
              new Failure.Unavailable("the placement rule is still being created"));
      case ACTIVE ->
          with(state, rule.toBuilder().setPhase(Phase.DROPPED).setDroppedMillis(nowMillis));
      case DROPPED, REMOVING, PHASE_UNSPECIFIED, UNRECOGNIZED -> state;
    };
  }

  private static ClusterState replicated(ClusterState state, int factor) {
    if (!REPLICATION_FACTORS.contains(factor)) {
      throw invalid("the replication factor must be 1, 3, 5 or 7, not " + factor);
    }
    ClusterState after =
        state.toBuilder()
            .putSettings(ClusterSettings.REPLICATION, Integer.toString(factor))
            .build();
    if (factor > Integer.parseInt(state.getSettingsOrDefault(ClusterSettings.REPLICATION, "0"))) {
      int nodes = Layout.ofNodes(state).targets().size();
      if (nodes < factor) {
        throw invalid(
            "a replication factor of %d needs as many active nodes that are not drained; the cluster has %d. Start, undrain or add nodes, and retry"
                .formatted(factor, nodes));
      }
      for (PlacementRule rule : Placements.inUse(after)) {
        // Never `Unavailable`: the router would retry until the operator's command times out.
        Optional<Failure> refusal = Placements.refusal(after, rule);
        if (refusal.isPresent()) {
          throw invalid(refusal.get().message());
        }
      }
    }
    return fitting(state, after, "a replication factor of " + factor);
  }

  private static ClusterState fitting(ClusterState before, ClusterState after, String change) {
    Optional<String> refusal = ShardCapacity.refusal(before, after);
    if (refusal.isPresent()) {
      throw invalid(change + " does not fit: with it " + refusal.get());
    }
    return after;
  }

  private static HalcyonException invalid(String why) {
    return new HalcyonException(new Failure.Invalid(why));
  }
}
