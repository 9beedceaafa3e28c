package io.halcyon.node.sharding;

import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.MachineLoad;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.halcyon.rpc.state.ColocationUsage;
import io.halcyon.rpc.state.Placements;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The splits and merges that one observation calls for in one placement group. Pure.
///
/// Two shards that may merge are together far below every threshold of a split: at most 1/8 of the
/// size and 1/5 of the lowest rate. So a merge never causes a split, and the halves of a split
/// never merge, until size or load change. More nodes lower the {@link SplitSize}, but never below
/// the configured one, from which merges derive theirs.
final class ShardingRules {
  private static final double CPU_SATURATED = 0.8;
  private static final double CPU_SPARE = 0.6;

  /// Hashing spreads keys evenly, so a shard with this multiple of the mean spread data per token
  /// owes that to a few shard keys. No split divides those, so the shard would split endlessly.
  private static final double SIZE_SKEW_MAX = 3;

  private static final double LOAD_SKEW_MAX = 6;

  /// The lighter half of a shard with colocation groups gets at least this fraction of the limit.
  /// So a shard that is mostly one group stops splitting, and no half is small enough to merge.
  private static final double HALF_MIN = 0.25;

  /// A saturated machine is attributed to a shard that has this fraction of its node's requests.
  private static final double DOMINANT_PART = 2 / 3.0;

  private final ShardingConfig config;
  private final ClusterState state;
  private final ClusterUsage usage;
  private final PlacementRule rule;
  private final List<NodeRecord> members;
  private final long splitBytes;
  private final double totalBytes;
  private final double totalRate;
  private final List<NodeRecord> activeNodes;
  private final Map<Long, Double> rateByLeader;

  ShardingRules(ShardingConfig config, ClusterState state, ClusterUsage usage, int group) {
    this.config = config;
    this.state = state;
    this.usage = usage;
    this.rule = Placements.rule(state, group);
    this.members = Placements.members(state, rule);
    this.splitBytes = SplitSize.of(state, usage, group, config.splitBytes());
    this.totalBytes = usage.ofGroup(group).total(ShardUsage::spreadBytes);
    this.totalRate = usage.ofGroup(group).total(ShardUsage::spreadRate);
    this.activeNodes =
        members.stream().filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE).toList();
    this.rateByLeader =
        usage.shards().stream()
            .collect(Collectors.toMap(ShardUsage::leader, ShardUsage::rate, Double::sum));
  }

  /// Returns each reason to split a shard, held back if a split would not help.
  List<ShardingDecision> splits(ShardUsage shard) {
    return Stream.of(bySize(shard), byLoad(shard))
        .flatMap(Optional::stream)
        .map(split -> split.setShard(shard.id()).build())
        .toList();
  }

  private Optional<ShardingDecision.Builder> bySize(ShardUsage shard) {
    if (shard.bytes() < splitBytes) {
      return Optional.empty();
    }
    var split =
        decision(
            Cause.SIZE,
            String.format(
                Locale.ROOT,
                "%,d MiB on disk; the limit is %,d MiB",
                shard.bytes() >> 20,
                splitBytes >> 20));
    if (shard.includesOtherHalf()) {
      split.setHeldBack("its size still includes the other half of its last split");
    } else {
      boolean skewed = shard.spreadBytes() > SIZE_SKEW_MAX * shard.share() * totalBytes;
      var weight = new Weight(shard.spreadBytes(), skewed, group -> (double) group.bytes());
      if (!divide(split, shard, weight, HALF_MIN * (double) splitBytes)) {
        split.setHeldBack(
            weight
                    .dominantGroup(shard)
                    .map(group -> "most of its data is in colocation group " + group)
                    .orElse("most of its data is under a few shard keys")
                + ", which a split cannot divide");
      }
    }
    return Optional.of(split);
  }

  private Optional<ShardingDecision.Builder> byLoad(ShardUsage shard) {
    MachineLoad machine = usage.machines().get(shard.leader());
    if (machine == null || !isOverloaded(shard, machine)) {
      return Optional.empty();
    }
    var split =
        decision(
            Cause.LOAD,
            String.format(
                Locale.ROOT,
                "%,.0f requests/s; the machine of its leader n%d is at %.0f%% CPU",
                shard.rate(),
                shard.leader(),
                100 * machine.getCpu()));
    boolean skewed = shard.spreadRate() > LOAD_SKEW_MAX * shard.share() * totalRate;
    var weight =
        new Weight(
            Math.max(0, shard.spreadRate() - shard.load().fanOut()), skewed, ColocationUsage::rate);
    if (shard.load().hottestKey() > shard.rate() / 2) {
      split.setHeldBack("most requests are for one key; see halcyon admin hot");
    } else if (shard.load().fanOut() > shard.rate() / 2) {
      split.setHeldBack("most requests are short scans of all shards, which a split would double");
    } else if (!divide(
        split, shard, weight, HALF_MIN * Math.min(shard.rate(), config.splitRate()))) {
      split.setHeldBack(
          "most requests are for "
              + weight
                  .dominantGroup(shard)
                  .map(group -> "colocation group " + group)
                  .orElse("a few shard keys")
              + ", which a split cannot divide");
    } else if (usage.machines().values().stream().allMatch(other -> same(machine, other))) {
      split.setHeldBack("all nodes share one machine");
    } else if (machine.getCpu() < CPU_SATURATED
        && shard.rate() - shard.load().rows() < config.splitRate()) {
      // Scans run in parallel. They would read as many rows in each half, which would split again.
      split.setHeldBack("the machine of its leader has spare CPU for its scans");
    } else {
      nodeWithSpareCpu(machine)
          .ifPresentOrElse(
              split::setTargetNode,
              () -> split.setHeldBack("no other machine has spare CPU; add a node"));
    }
    return Optional.of(split);
  }

  /// A shard's bytes or requests.
  ///
  /// @param spread the part outside its colocation groups
  /// @param skewed whether that part is under a few shard keys
  private record Weight(double spread, boolean skewed, ToDoubleFunction<ColocationUsage> ofGroup) {
    /// Returns the heaviest colocation group, if it outweighs the spread part.
    Optional<Integer> dominantGroup(ShardUsage shard) {
      return shard.groups().stream()
          .max(Comparator.comparingDouble(ofGroup))
          .filter(group -> ofGroup.applyAsDouble(group) > spread)
          .map(ColocationUsage::group);
    }
  }

  /// Returns whether a split divides a weight. If the shard has colocation groups, it also records
  /// where to split.
  private boolean divide(
      ShardingDecision.Builder split, ShardUsage shard, Weight weight, double halfMin) {
    if (shard.groups().isEmpty()) {
      return !weight.skewed();
    }
    Map<Integer, Double> groups =
        shard.groups().stream()
            .collect(Collectors.toMap(ColocationUsage::group, weight.ofGroup()::applyAsDouble));
    Optional<WeightedSplit> best =
        WeightedSplit.of(usage.ring(), shard.id(), weight.skewed() ? 0 : weight.spread(), groups)
            .filter(found -> found.lighterHalf() >= halfMin);
    best.ifPresent(found ->
        split
            .setFirstToken(found.firstToken())
            .addAllColocationGroups(
                groups.keySet().stream().filter(found::givesAway).sorted().toList()));
    return best.isPresent();
  }

  private boolean isOverloaded(ShardUsage shard, MachineLoad machine) {
    return shard.rate() >= config.splitRate()
        || (shard.rate() >= config.saturatedSplitRate()
            && machine.getCpu() >= CPU_SATURATED
            && shard.rate() >= DOMINANT_PART * rateByLeader.getOrDefault(shard.leader(), 0.0));
  }

  private Optional<Long> nodeWithSpareCpu(MachineLoad busy) {
    return activeNodes.stream()
        .filter(node -> !node.getDraining() && node.getSlow().isEmpty())
        .filter(node -> Placements.prefersLeader(rule, node))
        .map(NodeRecord::getId)
        .filter(node -> {
          MachineLoad machine = usage.machines().get(node);
          return machine != null && !same(machine, busy) && machine.getCpu() < CPU_SPARE;
        })
        .min(Comparator.comparingDouble(node -> rateByLeader.getOrDefault(node, 0.0)));
  }

  private static boolean same(MachineLoad one, MachineLoad other) {
    return one.getId().equals(other.getId());
  }

  boolean isSmallAndCold(ShardUsage shard) {
    return shard.bytes() < config.mergeBytes() && shard.rate() < config.mergeRate();
  }

  /// Returns the merge of two small, cold shards, held back if it would not last.
  ShardingDecision merge(ShardUsage source, ShardUsage target) {
    var merge =
        decision(
            Cause.COLD,
            String.format(
                Locale.ROOT,
                "small and cold: %,d MiB and %,.0f requests/s together",
                (source.bytes() + target.bytes()) >> 20,
                source.rate() + target.rate()));
    int minimum = state.getSharding().getShardsMin();
    if (!isPinned() && ShardingRecords.plannedShards(state) <= minimum) {
      merge.setHeldBack("an operator chose " + minimum + " shards");
    }
    return merge.setShard(source.id()).setOtherShard(target.id()).build();
  }

  /// An operator's choice of the shard count applies to unpinned data only.
  private boolean isPinned() {
    return rule.getGroup() != PlacementGroups.UNPINNED;
  }

  private static ShardingDecision.Builder decision(Cause cause, String reason) {
    return ShardingDecision.newBuilder().setCause(cause).setReason(reason);
  }
}
