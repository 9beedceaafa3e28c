package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ConditionOrder;
import io.halcyon.sql.bind.RowMembership;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The planning context and the helper methods that rules share.
public record RuleContext(PlanningContext planning, CardinalityEstimator estimator) {
  /// Up to this many rows, an uncorrelated `IN` subquery is an array that an index can search for.
  public static final double IN_LIST_ROWS_MAX = 10_000;

  /// Returns whether a predicate is best checked as early as possible. The others are volatile or
  /// correlated, or are to become semi joins.
  public boolean isPushable(BoundExpression predicate) {
    return Conjuncts.movable(predicate) && listedRows(predicate) <= IN_LIST_ROWS_MAX;
  }

  /// Returns the estimated rows of the subquery of an `IN`; 0 for any other predicate.
  public double listedRows(BoundExpression predicate) {
    if (predicate instanceof QuantifiedArray in) {
      return !in.all() && in.array() instanceof Subquery subquery
          ? estimator.ofSubquery(subquery.query()).rows()
          : 0;
    }
    RowMembership.Parts rows = RowMembership.parts(predicate);
    return rows == null ? 0 : estimator.ofSubquery(rows.rows()).rows();
  }

  /// As {@link #isPushable(BoundExpression)}, for one of the conjuncts of a filter.
  public boolean isPushable(BoundExpression predicate, List<BoundExpression> conjuncts) {
    return isPushable(predicate) && !isGuarded(predicate, conjuncts);
  }

  /// Returns whether a conjunct of a filter should be checked within the filter's input.
  boolean belongsBelow(BoundExpression predicate, List<BoundExpression> conjuncts, Filter filter) {
    return (isPushable(predicate)
            || LateralGuards.isGuard(Conjuncts.columns(predicate), filter.input()))
        && !isGuarded(predicate, conjuncts);
  }

  /// Returns whether a predicate must be evaluated after a volatile or correlated conjunct.
  /// PostgreSQL also evaluates such conjuncts last, with two exceptions. They precede an `IN`
  /// subquery, which is a join there. A SQL function that validates a string is inlined there, so
  /// it precedes the cast of that string.
  public boolean isGuarded(BoundExpression predicate, List<BoundExpression> conjuncts) {
    if (predicate instanceof QuantifiedArray in && in.array() instanceof Subquery) {
      return Fallibility.dependsOnRow(in) && Lists.any(conjuncts, each -> !Conjuncts.movable(each));
    }
    return conjuncts.size() > 1
        && BoundTrees.has(predicate, BoundExpression.TextConversion.class)
        && Lists.any(
            conjuncts.subList(0, conjuncts.indexOf(predicate)),
            guard ->
                !Conjuncts.movable(guard)
                    && !UserCalls.in(List.of(guard)).isEmpty()
                    && Conjuncts.columns(guard).intersects(Conjuncts.columns(predicate)));
  }

  /// Pushes a filter's conjuncts into all inputs of the node below it. Returns null if none can be
  /// pushed.
  ///
  /// @param below rewrites a conjunct for these inputs, or returns null if it must stay
  @Nullable BoundQuery pushDown(
      Filter filter, Function<BoundExpression, @Nullable BoundExpression> below) {
    List<BoundExpression> pushed = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    List<BoundExpression> conjuncts = Conjuncts.of(filter.condition());
    for (BoundExpression conjunct : conjuncts) {
      BoundExpression rewritten =
          belongsBelow(conjunct, conjuncts, filter) ? below.apply(conjunct) : null;
      if (rewritten == null) {
        kept.add(conjunct);
      } else {
        pushed.add(rewritten);
      }
    }
    if (pushed.isEmpty()) {
      return null;
    }
    // Inlining a column's expression makes a predicate more expensive, so sort by cost again.
    BoundExpression ordered = ConditionOrder.cheapFirst(Conjuncts.all(pushed));
    List<BoundQuery> inputs =
        Lists.map(LogicalPlans.inputs(filter.input()), input -> new Filter(input, ordered));
    return LogicalPlans.filter(LogicalPlans.withInputs(filter.input(), inputs), kept);
  }
}
