package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.plan.physical.Binding;
import io.halcyon.sql.plan.physical.LimitBounds;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.DecorrelateByJoin;
import io.halcyon.sql.plan.rule.DecorrelateByKeys;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans the subqueries of expressions and the right inputs of lateral joins.

record SubqueryPlanner(Planner planner) {
  /// A batch must save this many executions of a subquery at least.
  private static final int OUTER_ROWS_MIN = 4;

  PhysicalPlan forOneRow(BoundQuery query, boolean exists) {
    return planner
        .subqueries()
        .addedTo(
            exists
                ? planner
                    .optimize(query, RequiredProperties.of(new BitSet()).limited(1))
                    .stoppedAfter(1)
                : planner.optimize(query, RequiredProperties.all(query)));
  }

  /// Returns null if the subquery cannot be decorrelated, or is cheaper to run for each row.
  @Nullable BatchedSubquery batched(BoundQuery query, boolean exists) {
    DecorrelateByKeys keyed =
        planner.explores(RuleName.DECORRELATE_BY_KEYS) ? DecorrelateByKeys.of(query, exists) : null;
    if (keyed != null) {
      return byKeys(query, keyed, exists);
    }
    boolean readsShards = ScanSearch.any(query, scan -> !scan.relation().kind().computed());
    DecorrelateByJoin.Result joined =
        readsShards && planner.explores(RuleName.DECORRELATE_BY_JOIN)
            ? DecorrelateByJoin.apply(
                query, exists, planner.context().isEnabled(RuleName.INLINE_LATERAL_VALUES))
            : null;
    return joined == null ? null : byJoin(forOneRow(query, exists), joined);
  }

  private @Nullable BatchedSubquery byKeys(
      BoundQuery query, DecorrelateByKeys keyed, boolean exists) {
    LimitBounds bounds =
        exists ? new LimitBounds(0, 1) : LimitBounds.of(keyed.limit(), planner.context()::limit);
    if (bounds == null) {
      return null;
    }
    KeyTuples tuples = planner.context().keyTuples(keyed.equalities().size(), 1);
    List<Binding> bindings = new ArrayList<>();
    List<BoundExpression> predicates = new ArrayList<>();
    for (int i = 0; i < keyed.equalities().size(); i++) {
      JoinKey key = keyed.equality(i);
      if (key.canRestrict()) {
        bindings.add(
            new Binding(
                planner.context().runtimeValue(key.arrayType(), 1, tuples),
                Binding.Summary.VALUES,
                key.left()));
        predicates.add(key.restriction(bindings.getLast().target()));
      }
    }
    RequiredProperties all = RequiredProperties.all(keyed.rows());
    RequiredProperties each =
        predicates.size() == keyed.equalities().size() ? all.limitedForEachKey(bounds.end()) : all;
    PhysicalPlan restricted = planner.optimize(LogicalPlans.filter(keyed.rows(), predicates), each);
    if (exists && keyed.rows() instanceof BoundQuery.Group keys) {
      // Without the grouping, the scan can stop at the first row of each key.
      BoundQuery rows = new BoundQuery.Project(keys.input(), keys.columns(), keys.keys());
      PhysicalPlan first = planner.optimize(LogicalPlans.filter(rows, predicates), each);
      restricted = JoinInput.seeks(first) ? restricted.orCheaper(first) : restricted;
    }
    double perKey = CostModel.variable(restricted.cost());
    // One key's first rows or extremes may be at hand, where a batch would read all rows of each.
    if (perKey > CostModel.ROUND_TRIP
        && JoinInput.seeks(restricted)
        && forOneRow(query, exists).cost().total() < perKey) {
      return null;
    }
    PhysicalPlan whole = planner.optimize(keyed.rows(), all);
    BoundQuery none = keyed.none();
    return new BatchedSubquery.ByKeys(
        Lists.map(keyed.equalities(), JoinKey::left),
        List.copyOf(bindings),
        restricted,
        whole,
        whole.cost().total() / perKey,
        none == null ? null : forOneRow(none, false),
        bounds);
  }

  private @Nullable BatchedSubquery byJoin(PhysicalPlan single, DecorrelateByJoin.Result joined) {
    LimitBounds bounds = LimitBounds.of(joined.limit(), planner.context()::limit);
    if (bounds == null) {
      return null;
    }
    PhysicalPlan plan = forOneRow(joined.rows(), false);
    double breakEven = plan.cost().total() / single.cost().total();
    return breakEven >= CardinalityEstimator.WORK_TABLE_ROWS
        ? null
        : new BatchedSubquery.ByJoin(
            plan,
            joined.domain(),
            joined.outerColumns(),
            (int) Math.max(OUTER_ROWS_MIN, breakEven),
            bounds);
  }
}
