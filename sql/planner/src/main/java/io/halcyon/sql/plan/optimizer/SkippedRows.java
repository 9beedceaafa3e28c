package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;

/// Tells a scan how many of its rows an `OFFSET` discards, so that it need not fetch or decode
/// them. Stateless.
final class SkippedRows {
  /// Fewer rows arrive with their index entries, and fetching the others would cost a request.
  private static final long ROWS_MIN = 100;

  private SkippedRows() {}

  /// Returns a plan with the same rows, except that the first `count` may have any values.
  static PhysicalPlan announce(PhysicalPlan plan, long count) {
    if (count < ROWS_MIN) {
      return plan;
    }
    return switch (plan.operator()) {
      case PhysicalOperator.Scan(
              var access,
              var path,
              var bounds,
              var topN,
              var fallback,
              var lossy)
          when access.lock() == null
              && !access.relation().partitioned()
              && topN == null
              && lossy.isEmpty() ->
          plan.under(
              new PhysicalOperator.Scan(
                  access,
                  path.with(new AccessPath.Demand(RequiredProperties.ALL, false, count)),
                  bounds,
                  null,
                  fallback,
                  lossy));
      case PhysicalOperator.Rearrange(var input, var places) ->
          plan.under(new PhysicalOperator.Rearrange(announce(input, count), places));
      case PhysicalOperator.Project(var input, var expressions, var predicates, long wanted)
          when predicates.isEmpty() && expressions.stream().allMatch(SkippedRows::isUnobservable) ->
          plan.under(
              new PhysicalOperator.Project(
                  announce(input, count), expressions, predicates, wanted));
      default -> plan;
    };
  }

  /// PostgreSQL computes the skipped rows too, with their errors and effects.
  private static boolean isUnobservable(BoundExpression expression) {
    return !Fallibility.canFail(expression)
        && DeterminismAnalyzer.isDeterministic(expression)
        && !BoundTrees.has(expression, BoundExpression.Subquery.class);
  }
}
