package io.halcyon.node.sharding;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.placement.Disks;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses tokens that one shard should give to another of its placement group. Pure.
///
/// In order of priority, it evens the load of the nodes by moving colocation groups, the load of
/// the shards, and the bytes that the shards have in colocation groups. Every move narrows the gap
/// between its two ends, and none undoes a move of higher priority. So balancing comes to rest.
final class BalancePlan {
  /// The requests per second below which a node or shard never counts as busy.
  private static final double RATE_MIN = 1_000;

  /// A shard counts as busy, or as large, at this multiple of the mean. A move then brings it down
  /// to the mean, so that nothing moves back soon.
  private static final double UNEVEN = 1.5;

  /// Lower, so that a node at 1.5 times the mean is found busy in every sample.
  private static final double NODE_UNEVEN = 1.35;

  /// A move for size leaves its target below this fraction of the load that counts as busy.
  private static final double BUSY_MARGIN = 0.8;

  /// A move that removes less than this fraction of the excess is not worth the copy. The excess
  /// then comes from one key or colocation group, which would weigh as much on another shard.
  private static final double GAIN_MIN = 0.25;

  /// A move takes at most this fraction of the gap between its ends. The whole gap would only swap
  /// them.
  private static final double GAP_PART_MAX = 2 / 3.0;

  /// @param goal the ring after the move
  record Move(ShardingDecision decision, Ring goal) {}

  /// @param leader the preferred leader, which maintenance and failovers do not change
  /// @param bytes its whole size
  private record Shard(
      int id,
      int placementGroup,
      long leader,
      List<Long> nodes,
      long bytes,
      List<TokenRange> ranges,
      double rate,
      double groupBytes) {}

  private final Ring ring;
  private final long splitBytes;
  private final Disks disks;
  private final List<Shard> shards = new ArrayList<>();
  private final List<Shard> unpinned;
  private final Map<Long, Double> nodeRates = new HashMap<>();
  private final double nodeMean;
  private final boolean hasGroups;

  private BalancePlan(ClusterUsage usage, List<TokenRange> ranges, long splitBytes, Disks disks) {
    this.ring = usage.ring();
    this.splitBytes = splitBytes;
    this.disks = disks;
    Map<Integer, List<TokenRange>> byShard =
        ranges.stream().collect(Collectors.groupingBy(TokenRange::shard));
    for (ShardUsage shard : usage.shards()) {
      List<TokenRange> own = byShard.getOrDefault(shard.id(), List.of());
      long leader = shard.record().getReplicas(0).getNode();
      double rate = sum(own, TokenRange::rate);
      shards.add(
          new Shard(
              shard.id(),
              shard.record().getGroup(),
              leader,
              ShardCapacity.holders(shard.record()),
              shard.bytes(),
              own,
              rate,
              sum(own, BalancePlan::bytes)));
      nodeRates.merge(leader, rate, Double::sum);
    }
    this.unpinned = inGroup(PlacementGroups.UNPINNED);
    this.nodeMean = mean(idlestOfEachNode(unpinned), this::nodeRate);
    this.hasGroups = ranges.stream().anyMatch(TokenRange::hasGroup);
  }

  /// Returns the next move; empty if the shards are even enough or cannot be improved. Shards whose
  /// leader did not report neither give nor take.
  ///
  /// @param splitBytes the size at which a shard splits
  static Optional<Move> next(
      ClusterUsage usage, List<TokenRange> ranges, long splitBytes, Disks disks) {
    BalancePlan plan = new BalancePlan(usage, ranges, splitBytes, disks);
    return plan.forNodeLoad()
        .or(() ->
            usage.ring().groups().stream()
                .flatMap(group -> plan.forShardLoad(group).stream())
                .findFirst())
        .or(plan::forSize);
  }

  /// Leader balancing counts shards, so nodes lead unequal numbers of them unless the nodes divide
  /// the shards.
  private Optional<Move> forNodeLoad() {
    Optional<Shard> idlest =
        idlestOfEachNode(unpinned).stream().min(Comparator.comparingDouble(this::nodeRate));
    if (idlest.isEmpty()) {
      return Optional.empty();
    }
    Shard to = idlest.get();
    for (Shard from : atLeast(busyNodeRate(), unpinned, this::nodeRate)) {
      List<TokenRange> groups = Lists.filter(from.ranges(), TokenRange::hasGroup);
      var amount = Amount.toEven(nodeRate(from), nodeRate(to), nodeMean);
      String reason =
          String.format(
              Locale.ROOT,
              "its leader n%d serves %,.0f requests/s; the nodes' mean is %,.0f",
              from.leader(),
              nodeRate(from),
              nodeMean);
      Optional<Move> move =
          move(Cause.UNEVEN_LOAD, reason, from, to, amount.choose(groups, TokenRange::rate));
      if (move.isPresent()) {
        return move;
      }
    }
    return Optional.empty();
  }

  private Optional<Move> forShardLoad(int placementGroup) {
    List<Shard> among = inGroup(placementGroup);
    double mean = mean(among, Shard::rate);
    List<Shard> targets = idlestOfEachNode(among);
    for (Shard from : atLeast(busyShardRate(mean), among, Shard::rate)) {
      String reason =
          String.format(
              Locale.ROOT, "%,.0f requests/s; the shards' mean is %,.0f", from.rate(), mean);
      for (Shard to : targets) {
        var amount = Amount.toEven(from.rate(), to.rate(), mean);
        if (hasGroups && from.leader() != to.leader()) {
          amount = amount.atMost(GAP_PART_MAX * (nodeRate(from) - nodeRate(to)));
        }
        Optional<Move> move =
            move(
                Cause.UNEVEN_LOAD,
                reason,
                from,
                to,
                amount.choose(from.ranges(), TokenRange::rate));
        if (move.isPresent()) {
          return move;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Move> forSize() {
    double mean = mean(unpinned, Shard::groupBytes);
    double busyShard = busyShardRate(mean(unpinned, Shard::rate));
    List<Shard> smallestFirst = atLeast(0, unpinned, Shard::groupBytes).reversed();
    for (Shard from :
        atLeast(Math.max(splitBytes / 4.0, UNEVEN * mean), unpinned, Shard::groupBytes)) {
      String reason =
          String.format(
              Locale.ROOT,
              "%,d MiB in colocation groups; the shards' mean is %,d MiB",
              (long) from.groupBytes() >> 20,
              (long) mean >> 20);
      List<TokenRange> groups = Lists.filter(from.ranges(), TokenRange::hasGroup);
      // A shard's only group would be as large on any other.
      for (Shard to : groups.size() > 1 ? smallestFirst : List.<Shard>of()) {
        double spareRate =
            Math.max(
                0,
                Math.min(
                    BUSY_MARGIN * busyShard - to.rate(),
                    BUSY_MARGIN * busyNodeRate() - nodeRate(to)));
        List<TokenRange> chosen =
            Amount.toEven(from.groupBytes(), to.groupBytes(), mean)
                .atMost((double) (splitBytes - to.bytes()))
                .choose(
                    Lists.filter(groups, range -> range.rate() <= spareRate), BalancePlan::bytes);
        while (sum(chosen, TokenRange::rate) > spareRate) {
          chosen = chosen.subList(0, chosen.size() - 1);
        }
        Optional<Move> move = move(Cause.UNEVEN_SIZE, reason, from, to, chosen);
        if (move.isPresent()) {
          return move;
        }
      }
    }
    return Optional.empty();
  }

  /// How much weight a move should take, and the most that it may.
  private record Amount(double wanted, double most) {
    /// Wants as much as brings one end to the mean.
    static Amount toEven(double from, double to, double mean) {
      return new Amount(Math.min(from - mean, mean - to), GAP_PART_MAX * (from - to));
    }

    Amount atMost(double limit) {
      return new Amount(wanted, Math.min(most, limit));
    }

    /// Returns ranges that weigh about the wanted amount, the heaviest first; none if no choice is
    /// worth its copy.
    List<TokenRange> choose(List<TokenRange> ranges, ToDoubleFunction<TokenRange> weight) {
      if (wanted <= 0 || most <= 0) {
        return List.of();
      }
      List<TokenRange> heaviestFirst = atLeast(Double.MIN_VALUE, ranges, weight);
      List<TokenRange> chosen = new ArrayList<>();
      double left = Math.min(wanted, most);
      for (TokenRange range : heaviestFirst) {
        if (weight.applyAsDouble(range) <= left) {
          chosen.add(range);
          left -= weight.applyAsDouble(range);
        }
      }
      if (sum(chosen, weight) >= GAIN_MIN * wanted) {
        return chosen;
      }
      // A colocation group cannot be divided, so it may take an end beyond the mean.
      return heaviestFirst.reversed().stream()
          .filter(TokenRange::hasGroup)
          .filter(
              range -> weight.applyAsDouble(range) > wanted && weight.applyAsDouble(range) <= most)
          .limit(1)
          .toList();
    }
  }

  /// Returns empty if nothing would move, if `from` would leave the ring, or if a disk would fill.
  private Optional<Move> move(
      Cause cause, String reason, Shard from, Shard to, List<TokenRange> ranges) {
    if (ranges.isEmpty() || ranges.size() == from.ranges().size() || !fits(from, to, ranges)) {
      return Optional.empty();
    }
    Set<Long> moved = ranges.stream().map(TokenRange::first).collect(Collectors.toSet());
    Ring goal =
        ring.cutAt(
                ranges.stream()
                    .filter(TokenRange::hasGroup)
                    .flatMap(range -> Stream.of(range.first(), range.last() + 1))
                    .toList())
            .withMoved(moved, new ShardId(to.id()), ring.epoch());
    var decision =
        ShardingDecision.newBuilder()
            .setCause(cause)
            .setShard(from.id())
            .setOtherShard(to.id())
            .setReason(reason)
            .addAllColocationGroups(
                ranges.stream()
                    .filter(TokenRange::hasGroup)
                    .map(TokenRange::group)
                    .sorted()
                    .toList());
    return Optional.of(new Move(decision.build(), goal));
  }

  private boolean fits(Shard from, Shard to, List<TokenRange> ranges) {
    double spread = Math.max(0, (double) from.bytes() - from.groupBytes());
    double bytes = sum(ranges, BalancePlan::bytes) + spread * ranges.size() / from.ranges().size();
    return to.nodes().stream()
        .allMatch(node -> disks.staysWithin(node, (long) bytes, DiskLimits.BALANCE));
  }

  private double busyNodeRate() {
    return Math.max(RATE_MIN, NODE_UNEVEN * nodeMean);
  }

  private static double busyShardRate(double mean) {
    return Math.max(RATE_MIN, UNEVEN * mean);
  }

  private double nodeRate(Shard shard) {
    return nodeRates.getOrDefault(shard.leader(), 0.0);
  }

  private List<Shard> inGroup(int placementGroup) {
    return Lists.filter(shards, shard -> shard.placementGroup() == placementGroup);
  }

  /// Returns one shard for each leader, the idlest first.
  private static List<Shard> idlestOfEachNode(List<Shard> among) {
    Set<Long> leaders = new HashSet<>();
    List<Shard> idlest = new ArrayList<>();
    for (Shard shard : atLeast(0, among, Shard::rate).reversed()) {
      if (leaders.add(shard.leader())) {
        idlest.add(shard);
      }
    }
    return idlest;
  }

  /// Returns the items of at least some weight, the heaviest first.
  private static <T> List<T> atLeast(double least, List<T> items, ToDoubleFunction<T> weight) {
    return items.stream()
        .filter(item -> weight.applyAsDouble(item) >= least)
        .sorted(Comparator.comparingDouble(weight).reversed())
        .toList();
  }

  private static double bytes(TokenRange range) {
    return (double) range.groupBytes();
  }

  private static <T> double sum(Collection<T> items, ToDoubleFunction<T> weight) {
    return items.stream().mapToDouble(weight).sum();
  }

  private static <T> double mean(Collection<T> items, ToDoubleFunction<T> weight) {
    return items.stream().mapToDouble(weight).average().orElse(0);
  }
}
