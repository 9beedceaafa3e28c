package io.halcyon.node.sharding;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.rebalance.RingChangeRejection;
import io.halcyon.node.rebalance.ShardSplits;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Picks the next split or merge among those that {@link ShardingRules} call for: one whose reason
/// has lasted long enough, and that the cluster can carry out now.
///
/// Does no I/O and reads no clock. Not thread-safe.
final class ShardingPolicy {
  private static final int SHARDS_MAX = 10_000;

  /// @param next the split or merge to start now, if any
  /// @param heldBack all others, each with its obstacle
  record Plan(@Nullable ShardingDecision next, List<ShardingDecision> heldBack) {}

  /// A reason whose duration is measured. It starts again when the shard's tokens change.
  private record Condition(Cause cause, int shard, double share) {}

  private final ShardingConfig config;
  private final boolean balancing;
  private Map<Condition, Long> sinceNanos = Map.of();

  /// @param balancing whether replicas and leaders move for balance
  ShardingPolicy(ShardingConfig config, boolean balancing) {
    this.config = config;
    this.balancing = balancing;
  }

  /// Discards all observations. Called after a gap in the polls.
  void reset() {
    sinceNanos = Map.of();
  }

  /// Processes one observation. A reason counts as lasting if every observation has shown it.
  Plan step(ClusterState state, ClusterUsage usage, long nowNanos) {
    Round round = new Round(state, nowNanos);
    round.consider(usage, PlacementGroups.UNPINNED);
    Placements.inUse(state).forEach(rule -> round.consider(usage, rule.getGroup()));
    sinceNanos = round.observed;
    return new Plan(round.next, List.copyOf(round.heldBack));
  }

  private final class Round {
    private final ClusterState state;
    private final long nowNanos;
    private final Map<Condition, Long> observed = new HashMap<>();
    private final List<ShardingDecision> heldBack = new ArrayList<>();
    private @Nullable ShardingDecision next;

    Round(ClusterState state, long nowNanos) {
      this.state = state;
      this.nowNanos = nowNanos;
    }

    void consider(ClusterUsage usage, int group) {
      ShardingRules rules = new ShardingRules(config, state, usage, group);
      List<ShardUsage> largestFirst =
          usage.ofGroup(group).shards().stream()
              .sorted(Comparator.comparingDouble(ShardUsage::share).reversed())
              .toList();
      largestFirst.forEach(shard -> considerSplit(rules, shard));
      considerMerge(rules, largestFirst.reversed());
    }

    private void considerSplit(ShardingRules rules, ShardUsage shard) {
      for (ShardingDecision split : rules.splits(shard)) {
        if (!split.getHeldBack().isEmpty()) {
          heldBack.add(split);
        } else if (!balancing && split.getCause() != Cause.SIZE) {
          holdBack(split, "node.placement.balance is false, so the halves would not spread");
        } else {
          Duration lasted = observe(split.getCause(), shard);
          decide(split, tooEarly(lasted, config.splitAfter(), "split-after"), List.of(shard));
        }
      }
    }

    private void considerMerge(ShardingRules rules, List<ShardUsage> smallestFirst) {
      List<ShardUsage> cold = smallestFirst.stream().filter(rules::isSmallAndCold).toList();
      List<ShardUsage> longCold =
          cold.stream()
              .filter(shard -> observe(Cause.COLD, shard).compareTo(config.mergeAfter()) >= 0)
              .toList();
      if (cold.size() < 2) {
        return;
      }
      List<ShardUsage> pair = (longCold.size() < 2 ? cold : longCold).subList(0, 2);
      ShardingDecision merge = rules.merge(pair.getFirst(), pair.getLast());
      if (merge.getHeldBack().isEmpty()) {
        Duration lasted =
            Collections.min(pair.stream().map(shard -> observe(Cause.COLD, shard)).toList());
        decide(merge, tooEarly(lasted, config.mergeAfter(), "merge-after"), pair);
      } else {
        heldBack.add(merge);
      }
    }

    /// Records that a condition holds, and returns for how long it has held.
    private Duration observe(Cause cause, ShardUsage shard) {
      Condition condition = new Condition(cause, shard.id(), shard.share());
      long since = sinceNanos.getOrDefault(condition, nowNanos);
      observed.put(condition, since);
      return Duration.ofNanos(nowNanos - since);
    }

    private void decide(ShardingDecision change, Optional<String> early, List<ShardUsage> shards) {
      early
          .or(() -> ShardingRecords.obstacle(state))
          .or(() -> shards.stream().flatMap(shard -> obstacle(shard).stream()).findFirst())
          .or(() -> Optional.ofNullable(next).map(_ -> ShardingRecords.IN_PROGRESS))
          .or(() -> change.getCause() == Cause.COLD ? Optional.empty() : splitRefusal(change))
          .ifPresentOrElse(obstacle -> holdBack(change, obstacle), () -> next = change);
    }

    private Optional<String> splitRefusal(ShardingDecision split) {
      return state.getShardsCount() > SHARDS_MAX
          ? Optional.of("the cluster has the maximum of " + SHARDS_MAX + " shards")
          : ShardSplits.rejection(state, new ShardId(split.getShard()))
              .map(RingChangeRejection::cause);
    }

    private void holdBack(ShardingDecision change, String obstacle) {
      heldBack.add(change.toBuilder().setHeldBack(obstacle).build());
    }
  }

  private static Optional<String> tooEarly(Duration lasted, Duration needed, String setting) {
    if (needed.isZero()) {
      return Optional.of("disabled: node.sharding." + setting + " is 0");
    }
    return lasted.compareTo(needed) >= 0
        ? Optional.empty()
        : Optional.of(
            "has lasted %d s of %d s (node.sharding.%s)"
                .formatted(lasted.toSeconds(), needed.toSeconds(), setting));
  }

  private static Optional<String> obstacle(ShardUsage shard) {
    if (shard.record().hasMove()) {
      return Optional.of("a replica of s" + shard.id() + " is moving");
    }
    return shard.unhealthyNodes().stream()
        .findFirst()
        .map(node -> "the replica of s%d on n%d is unavailable".formatted(shard.id(), node));
  }
}
