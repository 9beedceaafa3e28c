package io.halcyon.router.metrics;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.monitor.UsageTable.Interval;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Chooses the tenants that get series of their own: those with the largest recent shares of time,
/// rows, memory and temporary files. A tenant replaces another only if it is clearly larger, so
/// that equal tenants do not create ever new series. Not thread-safe.
final class TopTenants {
  static final int COUNT = 10;

  /// The part of a weight that outlasts a sample.
  private static final double DECAY = 0.9;

  private static final double REPLACEMENT_FACTOR = 2;

  /// A tenant with a smaller weight uses less than half a percent of anything, and replaces no
  /// other.
  private static final double WEIGHT_MIN = 0.05;

  private static final List<ToLongFunction<Interval>> RESOURCES =
      List.of(
          each -> each.work().nanos(),
          each -> each.work().rowsRead() + each.work().rowsWritten(),
          each -> each.space().memoryBytes(),
          each -> each.space().temporaryBytes());

  private final Map<Tenant, Double> weights = new HashMap<>();
  private final Set<Tenant> top = new HashSet<>();

  /// Takes a sample of all tenants, and returns the chosen ones.
  ///
  /// @param exists false for a tenant whose database or role has been dropped
  Set<Tenant> update(Map<Tenant, Interval> sample, Predicate<Tenant> exists) {
    weights.keySet().retainAll(sample.keySet());
    weights.replaceAll((_, weight) -> weight * DECAY);
    for (ToLongFunction<Interval> resource : RESOURCES) {
      double total = sample.values().stream().mapToLong(resource).sum();
      sample.forEach((tenant, interval) -> {
        long used = resource.applyAsLong(interval);
        if (used > 0) {
          weights.merge(tenant, used / total, Double::sum);
        }
      });
    }
    top.removeIf(tenant -> !weights.containsKey(tenant) || !exists.test(tenant));
    Comparator<Tenant> byWeight = Comparator.comparingDouble(this::weight);
    List<Tenant> challengers =
        weights.keySet().stream()
            .filter(tenant -> !top.contains(tenant))
            .sorted(byWeight.reversed())
            .filter(exists)
            .limit(COUNT)
            .toList();
    for (Tenant challenger : challengers) {
      if (top.size() == COUNT) {
        Tenant least = Collections.min(top, byWeight);
        if (weight(challenger) <= Math.max(WEIGHT_MIN, REPLACEMENT_FACTOR * weight(least))) {
          break;
        }
        top.remove(least);
      }
      top.add(challenger);
    }
    return Set.copyOf(top);
  }

  private double weight(Tenant tenant) {
    return weights.getOrDefault(tenant, 0.0);
  }
}
