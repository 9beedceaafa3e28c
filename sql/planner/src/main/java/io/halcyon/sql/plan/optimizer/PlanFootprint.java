package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;

/// Estimates the heap size of a plan, excluding its bound query. Single use.
final class PlanFootprint {
  private static final int NODE_BYTES = 400;
  private static final int COLUMN_BYTES = 16;

  private final Set<PhysicalPlan> seen = Collections.newSetFromMap(Maps.fewByIdentity());

  /// @param planned a plan or a batched subquery
  long of(Object planned) {
    return switch (planned) {
      case BatchedSubquery.ByKeys keyed -> of(keyed.restricted()) + of(keyed.whole());
      case BatchedSubquery.ByJoin joined -> of(joined.plan());
      case PhysicalPlan plan when seen.add(plan) ->
          NODE_BYTES
              + (long) COLUMN_BYTES * plan.columns().size()
              + Stream.concat(plan.operator().inputs().stream(), alternatives(plan.operator()))
                  .mapToLong(this::of)
                  .sum();
      default -> 0;
    };
  }

  private static Stream<PhysicalPlan> alternatives(PhysicalOperator operator) {
    return switch (operator) {
      case PhysicalOperator.HashJoin join -> Stream.of(join.right());
      case PhysicalOperator.ShardFragment fragment -> Stream.ofNullable(fragment.fallback());
      case PhysicalOperator.CommonTableScan scan -> Stream.ofNullable(scan.direct());
      case PhysicalOperator.TopNGroups groups ->
          Stream.concat(Stream.of(groups.fallback()), groups.probes().stream());
      default -> Stream.empty();
    };
  }
}
