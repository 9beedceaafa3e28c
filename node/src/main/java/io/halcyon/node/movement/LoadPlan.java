package io.halcyon.node.movement;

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

/// Which virtual nodes the busiest shard of a placement group should give to the idlest one. Pure.
final class LoadPlan {
  /// Requests a second below which no shard is too busy for anything.
  static final double RATE_MIN = 1_000;

  /// Times the mean that a shard must have. What is moved then brings it down to the mean, so that
  /// nothing moves back soon.
  private static final double UNEVEN = 1.5;

  /// A change that takes less than this part of what is too much is not worth the copying: what
  /// makes the shard busy is one virtual node, or one key, that would be as busy elsewhere.
  private static final double GAIN_MIN = 0.25;

  private LoadPlan() {}

  /// Returns the ring in which load is more even; empty if it is even enough, or cannot be.
  ///
  /// @param rates requests a second for each virtual node, by its first token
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
