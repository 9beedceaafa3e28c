package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What rules may consult, and the steps that they share.
public record RuleContext(PlanningContext planning, CardinalityEstimator estimator) {
  /// Up to this many rows, an uncorrelated `IN` subquery is an array that an index can search for.
  public static final double IN_LIST_ROWS_MAX = 10_000;

  /// Returns whether a predicate is best checked as early as possible. The others are volatile or
  /// correlated, or are to become semi joins.
  public boolean isPushable(BoundExpression predicate) {
    return Conjuncts.movable(predicate)
        && !(predicate instanceof QuantifiedArray in
            && !in.all()
            && in.array() instanceof Subquery subquery
            && estimator.ofSubquery(subquery.query()).rows() > IN_LIST_ROWS_MAX);
  }

  /// Pushes a filter's conjuncts into all inputs of the node below it; returns null if none can go.
  ///
  /// @param below rewrites a conjunct for these inputs, or returns null if it must stay
  @Nullable BoundQuery pushDown(
      Filter filter, Function<BoundExpression, @Nullable BoundExpression> below) {
    List<BoundExpression> pushed = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression conjunct : Conjuncts.of(filter.condition())) {
      BoundExpression rewritten = isPushable(conjunct) ? below.apply(conjunct) : null;
      if (rewritten == null) {
        kept.add(conjunct);
      } else {
        pushed.add(rewritten);
      }
    }
    if (pushed.isEmpty()) {
      return null;
    }
    List<BoundQuery> inputs =
        Lists.map(LogicalPlans.inputs(filter.input()), input -> LogicalPlans.filter(input, pushed));
    return LogicalPlans.filter(LogicalPlans.withInputs(filter.input(), inputs), kept);
  }
}
