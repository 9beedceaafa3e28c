package io.halcyon.node.rebalance;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Chooses the virtual nodes that the busiest shard of a placement group should give to the least
/// busy one. Pure.
final class LoadPlan {
  /// The requests per second below which a shard never counts as busy.
  static final double RATE_MIN = 1_000;

  /// A shard counts as busy at this multiple of the mean load. A move then brings it down to the
  /// mean, so that nothing moves back soon.
  private static final double UNEVEN = 1.5;

  /// A move that removes less than this fraction of the excess load is not worth the copy. The load
  /// then comes from one virtual node or key, which would be as hot on another shard.
  private static final double GAIN_MIN = 0.25;

  private LoadPlan() {}

  /// Returns a ring with more even load; empty if the load is even enough or cannot be improved.
  ///
  /// @param rates the requests per second of each virtual node, by its first token
  static Optional<Ring> better(Ring ring, Map<Long, Double> rates) {
    return ring.groups().stream().flatMap(group -> better(ring, group, rates).stream()).findFirst();
  }

  private static Optional<Ring> better(Ring ring, int group, Map<Long, Double> rates) {
    Map<ShardId, Double> shards = new TreeMap<>(Comparator.comparingInt(ShardId::value));
    IntStream.range(0, ring.size())
        .filter(i -> ring.group(i) == group)
        .forEach(i -> shards.merge(ring.shard(i), rate(ring, i, rates), Double::sum));
    double mean = shards.values().stream().mapToDouble(Double::doubleValue).sum() / shards.size();
    var busiest = Collections.max(shards.entrySet(), Map.Entry.comparingByValue());
    var idlest = Collections.min(shards.entrySet(), Map.Entry.comparingByValue());
    if (busiest.getValue() < Math.max(RATE_MIN, UNEVEN * mean)) {
      return Optional.empty();
    }
    double wanted = Math.min(busiest.getValue() - mean, mean - idlest.getValue());
    List<Integer> hottestFirst =
        IntStream.range(0, ring.size())
            .filter(i -> ring.shard(i).equals(busiest.getKey()))
            .boxed()
            .sorted(Comparator.<Integer>comparingDouble(i -> rate(ring, i, rates)).reversed())
            .toList();
    Set<Long> moved = new HashSet<>();
    double left = wanted;
    for (int i : hottestFirst) {
      double rate = rate(ring, i, rates);
      if (rate > 0 && rate <= left) {
        moved.add(ring.token(i));
        left -= rate;
      }
    }
    return wanted - left < GAIN_MIN * wanted
        ? Optional.empty()
        : Optional.of(ring.withMoved(moved, idlest.getKey(), ring.epoch()));
  }

  private static double rate(Ring ring, int entry, Map<Long, Double> rates) {
    return rates.getOrDefault(ring.token(entry), 0.0);
  }
}
