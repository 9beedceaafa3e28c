package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins a few rows with a table by one index scan for each. Unlike a lookup join, it can bound the
/// scan by any predicate that an index serves, such as a range or a search for terms.
///
/// ```
/// Join[b.x > a.x](a, b)  =>  LateralJoin(a, Filter[x > outer.x](b))
/// ```
///
/// If the rows are many after all, the lateral join decorrelates its right side again.
record ParameterizedJoin(Planner planner) {
  /// The other methods suffer less from an underestimate, so the scans must cost much less.
  private static final double GAIN_MIN = 3;

  /// Returns null unless the scans cost much less than the best other plan.
  ///
  /// @param needed the output columns that are read above the join
  @Nullable PhysicalPlan of(
      JoinKind kind,
      PhysicalPlan left,
      JoinInput right,
      List<BoundExpression> on,
      BitSet needed,
      PhysicalPlan best) {
    double costMax = (best.cost().total() - left.cost().total()) / GAIN_MIN / left.rows();
    BoundQuery table = right.table();
    if (table == null
        || costMax < 2 * CostModel.ROUND_TRIP
        || (kind != JoinKind.INNER && kind != JoinKind.LEFT)
        || !planner.explores(RuleName.PARAMETERIZED_JOIN)
        || readsWorkTable(left)
        || !LogicalPlans.canBePlannedApart(LogicalPlans.filter(table, on))) {
      return null;
    }
    int leftWidth = left.columns().size();
    BoundQuery matches = LogicalPlans.correlated(table, on, leftWidth);
    BitSet read = needed.get(leftWidth, best.columns().size());
    PhysicalPlan each = planner.optimize(matches, RequiredProperties.of(read));
    if (each.cost().total() > costMax || !isBoundedByOuterRow(each)) {
      return null;
    }
    List<BoundExpression> columns = LogicalPlans.columns(table, 0, table.columns().size());
    Join lateral =
        new Join(
            kind == JoinKind.INNER ? Join.Kind.INNER : Join.Kind.LEFT,
            new BoundQuery.Rows(left.columns(), List.of()),
            new BoundQuery.Project(matches, table.columns(), LogicalPlans.pruned(columns, read)),
            null,
            true,
            best.columns());
    Cost scans =
        new Cost(
            each.cost().startup(),
            left.rows() * each.cost().total(),
            left.rows() * each.cost().roundTrips());
    return best.under(new PhysicalOperator.LateralJoin(left, lateral))
        .estimated(best.rows(), left.cost().plus(scans).plus(best.rows() * CostModel.ROW));
  }

  /// The domain of a decorrelated subquery is a work table. Correlating that again would never end.
  private static boolean readsWorkTable(PhysicalPlan plan) {
    return plan.operator() instanceof PhysicalOperator.Source(BoundQuery.WorkTable _)
        || Lists.any(plan.operator().inputs(), ParameterizedJoin::readsWorkTable);
  }

  private static boolean isBoundedByOuterRow(PhysicalPlan plan) {
    return JoinInput.isBounded(plan, bound -> !OuterReferences.columns(bound).isEmpty());
  }
}
