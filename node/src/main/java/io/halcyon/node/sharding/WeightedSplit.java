package io.halcyon.node.sharding;

import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Where to split a shard that has colocation groups, so that its halves weigh about the same. The
/// weight is bytes or requests.
///
/// @param firstToken the first token of the new shard; it may lie inside a virtual node
/// @param lighterHalf the weight of the lighter half
record WeightedSplit(long firstToken, double lighterHalf) {
  /// A split this close to the best one is as good. Among those, one at the start of a virtual node
  /// leaves the ring's widths alone, and one near the middle divides future spread data best.
  private static final double GOOD_ENOUGH = 0.9;

  /// @param before the fraction of the shard's tokens that lie before the split
  private record Candidate(WeightedSplit split, boolean insideVnode, double before) {}

  /// Returns the best split; empty if the shard's tokens cannot be divided.
  ///
  /// @param spread the weight that is even over the shard's tokens
  /// @param groups the weight of each of its colocation groups
  static Optional<WeightedSplit> of(
      Ring ring, int shard, double spread, Map<Integer, Double> groups) {
    SortedMap<Long, Double> byToken = new TreeMap<>(Long::compareUnsigned);
    groups.forEach((group, weight) -> byToken.put(ColocationGroups.token(group), weight));
    List<Long> cuts = new ArrayList<>(byToken.keySet());
    for (int i = 0; i < ring.size(); i++) {
      if (ring.shard(i).value() == shard) {
        cuts.add(ring.token(i) + (long) (ring.width(i) * 0x1p63));
      }
    }
    Ring fine = ring.cutAt(cuts);
    double share = ClusterUsage.shares(fine).getOrDefault(shard, 0.0);
    double total = spread + sum(byToken);
    List<Candidate> candidates = new ArrayList<>();
    double before = 0;
    for (int i = 0; i < fine.size(); i++) {
      if (fine.shard(i).value() == shard) {
        long token = fine.token(i);
        if (before > 0) {
          double kept = spread * before + sum(byToken.headMap(token));
          var split = new WeightedSplit(token, Math.max(0, Math.min(kept, total - kept)));
          candidates.add(new Candidate(split, ring.token(ring.entryOf(token)) != token, before));
        }
        before += fine.width(i) / share;
      }
    }
    double best =
        candidates.stream().mapToDouble(each -> each.split().lighterHalf()).max().orElse(0);
    return candidates.stream()
        .filter(each -> each.split().lighterHalf() >= GOOD_ENOUGH * best)
        .min(
            Comparator.comparing(Candidate::insideVnode)
                .thenComparingDouble(each -> Math.abs(each.before() - 0.5)))
        .map(Candidate::split);
  }

  /// Returns whether a colocation group of the shard goes to the new one.
  boolean givesAway(int group) {
    return Long.compareUnsigned(ColocationGroups.token(group), firstToken) >= 0;
  }

  private static double sum(Map<Long, Double> weights) {
    return weights.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
