package io.halcyon.node.sharding;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.placement.Disks;
import io.halcyon.node.placement.SplitPlacement;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.rebalance.ShardSplits;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingState;
import io.halcyon.rpc.state.Placements;
import java.util.Map;
import java.util.Optional;

/// Applies decisions about shards and their tokens to the cluster state. Pure.
public final class ShardingRecords {
  static final String IN_PROGRESS = "another split or ring change is in progress";
  static final int DECISIONS_MAX = 16;

  /// No operator asked for a merge or a move, so its copy must not disturb clients.
  private static final ChangeRingRequest THROTTLED =
      ChangeRingRequest.newBuilder().setBytesPerSecond(16 << 20).build();

  private ShardingRecords() {}

  /// Returns the state in which the current shard count is an operator's choice, below which merges
  /// do not go.
  public static ClusterState chosen(ClusterState state) {
    return state.toBuilder()
        .setSharding(state.getSharding().toBuilder().setShardsMin(plannedShards(state)))
        .build();
  }

  /// Returns the state after an operator's ring change, with the shard count as chosen if the
  /// change alters it.
  public static ClusterState afterCommand(ClusterState before, ClusterState after) {
    return plannedShards(before) == plannedShards(after) ? after : chosen(after);
  }

  /// Returns the state with each node's replica limit as it has reported it.
  static ClusterState withLimits(ClusterState state, Map<Long, GetClusterResponse> reports) {
    ClusterState.Builder after = state.toBuilder();
    for (NodeRecord.Builder node : after.getNodesBuilderList()) {
      GetClusterResponse report = reports.get(node.getId());
      if (report != null) {
        node.setReplicasMax(
            report.getCapacitiesList().stream()
                .mapToInt(NodeCapacity::getReplicasMax)
                .findFirst()
                .orElse(0));
      }
    }
    return after.build();
  }

  /// Returns the state with the bookkeeping that is due. The shard count of an upgraded cluster
  /// counts as chosen, and the new half of a finished split for load goes to its target node.
  static ClusterState maintained(ClusterState state, Disks disks) {
    if (!state.hasSharding()) {
      return chosen(state);
    }
    ShardingState sharding = state.getSharding();
    if (!sharding.getTargetPending() || state.hasSplit()) {
      return state;
    }
    ShardingDecision split = sharding.getDecisions(0);
    return SplitPlacement.separated(
            state, split.getShard(), split.getOtherShard(), split.getTargetNode(), disks)
        .toBuilder()
        .setSharding(sharding.toBuilder().clearTargetPending())
        .build();
  }

  /// Returns how many unpinned data shards there are once the change in progress is over.
  static int plannedShards(ClusterState state) {
    int leaving = state.getRingChange().getLeaving();
    return (int)
        Placements.shards(state, PlacementGroups.UNPINNED).stream()
            .filter(shard -> shard.getId() != ShardId.SYSTEM.value() && shard.getId() != leaving)
            .count();
  }

  /// Returns why no split or merge can begin now.
  static Optional<String> obstacle(ClusterState state) {
    if (state.getSettingsOrDefault(ClusterSettings.REBALANCE, "").equals(ClusterSettings.PAUSED)) {
      return Optional.of("rebalancing is paused");
    }
    return RingPlans.isChanging(state) ? Optional.of(IN_PROGRESS) : Optional.empty();
  }

  /// Returns the state in which a split or merge has begun, with its reason.
  ///
  /// @throws HalcyonException if the shard cannot split
  static ClusterState begun(ClusterState state, ShardingDecision decision, long nowMillis) {
    ShardingDecision.Builder recorded = decision.toBuilder().setMillis(nowMillis);
    ShardId shard = new ShardId(decision.getShard());
    ClusterState after;
    if (decision.getCause() == ShardingDecision.Cause.COLD) {
      after =
          new RingPlans(THROTTLED, nowMillis)
              .merged(state, shard, new ShardId(decision.getOtherShard()));
    } else {
      after =
          decision.hasFirstToken()
              ? ShardSplits.begin(state, shard, decision.getFirstToken())
              : ShardSplits.begin(state, shard);
      recorded.setOtherShard(after.getSplit().getChild());
    }
    return recorded(after, recorded.build());
  }

  /// Returns the state in which a move of tokens has begun, with the reason.
  static ClusterState begun(ClusterState state, BalancePlan.Move move, long nowMillis) {
    ClusterState after = new RingPlans(THROTTLED, nowMillis).towards(state, move.goal());
    return state.hasSharding()
        ? recorded(after, move.decision().toBuilder().setMillis(nowMillis).build())
        : after;
  }

  private static ClusterState recorded(ClusterState state, ShardingDecision decision) {
    ShardingState.Builder sharding =
        state.getSharding().toBuilder()
            .addDecisions(0, decision)
            .setTargetPending(decision.getTargetNode() != 0);
    if (sharding.getDecisionsCount() > DECISIONS_MAX) {
      sharding.removeDecisions(DECISIONS_MAX);
    }
    return state.toBuilder().setSharding(sharding).build();
  }
}
