package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads only the first rows of a table if an index has the leading keys of a top-N, or has its
/// expressions. The scan goes on until these keys change, and the sort above it stays.
///
/// ```
/// TopN[a, b](t)  =>  TopN[a, b](t in the order of a, up to the last peer of the nth row)
/// ```
record PresortedTopN(Planner planner) {
  /// A cheaper plan for all rows is not worth the planning.
  static final double COST_MIN = 4 * CostModel.ROUND_TRIP;

  /// Returns the cheaper of a scan of all matching rows and one that stops early.
  PhysicalPlan scan(
      BoundQuery.Scan table,
      List<BoundExpression> predicates,
      PhysicalPlan whole,
      RequiredProperties required) {
    TopN topN = required.topN();
    if (topN == null
        || whole.sorted()
        || whole.cost().total() < COST_MIN
        || table.lock() != null
        || required.rowsEach() < RequiredProperties.ALL
        || !(whole.operator() instanceof PhysicalOperator.Scan all)) {
      return whole;
    }
    Ordered first =
        byLeadingKeys(
            LogicalPlans.filter(table, predicates),
            required.needed(),
            topN.keys(),
            topN.count(),
            whole.rows());
    if (first == null || !(first.plan.operator() instanceof PhysicalOperator.Scan ordered)) {
      return whole;
    }
    PhysicalOperator.Scan early =
        new PhysicalOperator.Scan(
            ordered.access(),
            ordered.path(),
            ordered.bounds(),
            new TopN(first.keys, topN.count()),
            all,
            List.of());
    return whole.orCheaper(first.plan.under(early).stoppedAfter(first.rows).withSorted(false));
  }

  /// A plan in the order of some keys.
  ///
  /// @param rows how many of its rows are expected to be read
  record Ordered(PhysicalPlan plan, List<SortKey> keys, double rows) {
    /// Returns the plan under the operator that stops it.
    ///
    /// @param partial whether the top-N has further keys
    PhysicalPlan driver(int slot, int count, boolean partial) {
      return plan.under(
              new PhysicalOperator.TopNDriver(plan, slot, count, partial ? keys : List.of()))
          .stoppedAfter(rows);
    }
  }

  /// Plans a table in the order of as many leading keys as an index has.
  ///
  /// @param wanted how many rows are needed, without the peers of the last
  /// @param matching the table's estimated rows
  /// @return null if there is no such index, or if most rows would be read
  @Nullable Ordered byLeadingKeys(
      BoundQuery table, BitSet needed, List<SortKey> keys, double wanted, double matching) {
    if (!planner.context().isEnabled(RuleName.PRESORTED_TOP_N)) {
      return null;
    }
    for (int length = keys.size(); length > 0; length--) {
      List<SortKey> leading = keys.subList(0, length);
      List<BoundExpression> values = Lists.map(leading, SortKey::expression);
      if (!planner.context().hasKeyPart(LogicalPlans.table(table).relation(), values.getLast())) {
        continue;
      }
      // One more row shows that the last group is complete.
      double rows = wanted + Math.ceil(matching / planner.estimator().of(table).groups(values)) + 1;
      if (2 * rows > matching) {
        return null;
      }
      PhysicalPlan plan =
          planner.plan(table, RequiredProperties.of(needed).ordered(leading).limited((long) rows));
      if (plan.sorted()
          && plan.operator() instanceof PhysicalOperator.Scan scan
          && scan.lossyOrder().isEmpty()) {
        return new Ordered(plan, leading, rows);
      }
    }
    return null;
  }
}
