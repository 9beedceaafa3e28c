package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundExpression.Subquery.SubqueryKind;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/// Estimates the cost of the subqueries in a plan's expressions. One instance per plan.
final class SubqueryCosts {
  /// Each nesting level plans the next level several times, so deeper subqueries are not costed.
  private static final int DEPTH_MAX = 2;

  private final PlanningContext context;
  private final int depth;
  private final IdentityHashMap<BoundQuery, DoubleUnaryOperator> byOuterRows = Maps.fewByIdentity();
  private Cost uncorrelated = Cost.ZERO;

  SubqueryCosts(PlanningContext context, int depth) {
    this.context = context;
    this.depth = depth;
  }

  /// Returns the cost of the correlated subqueries in expressions that are evaluated for some rows.
  double of(List<BoundExpression> expressions, double rows) {
    double cost = 0;
    for (BoundExpression each : expressions) {
      cost +=
          each instanceof Subquery subquery
              ? of(subquery.query(), subquery.kind() == SubqueryKind.EXISTS, rows)
              : of(BoundTrees.children(each), rows);
    }
    return cost;
  }

  double of(BoundQuery query, boolean exists, double outerRows) {
    return byOuterRows.computeIfAbsent(query, _ -> price(query, exists)).applyAsDouble(outerRows);
  }

  /// Adds the uncorrelated subqueries to the root of the plan. They run once whichever plan is
  /// chosen.
  PhysicalPlan addedTo(PhysicalPlan root) {
    return root.estimated(root.rows(), root.cost().plus(uncorrelated));
  }

  private DoubleUnaryOperator price(BoundQuery query, boolean exists) {
    if (depth == DEPTH_MAX || !ScanSearch.any(query, scan -> !scan.relation().kind().computed())) {
      return _ -> 0;
    }
    SubqueryPlanner planner = new SubqueryPlanner(new Planner(context, query, depth + 1));
    Cost single = planner.forOneRow(query, exists).cost();
    if (!OuterReferences.in(query)) {
      uncorrelated = uncorrelated.plus(single.blocking());
      return _ -> 0;
    }
    return switch (planner.batched(query, exists)) {
      case null -> rows -> rows * single.total();
      case BatchedSubquery.ByKeys keyed ->
          rows ->
              Math.min(
                  keyed.whole().cost().total(),
                  keyed.restricted().cost().total()
                      + (rows - 1) * CostModel.variable(keyed.restricted().cost()));
      case BatchedSubquery.ByJoin joined ->
          rows ->
              Math.min(
                  rows * single.total(),
                  Math.ceil(rows / CardinalityEstimator.WORK_TABLE_ROWS)
                      * joined.plan().cost().total());
    };
  }
}
