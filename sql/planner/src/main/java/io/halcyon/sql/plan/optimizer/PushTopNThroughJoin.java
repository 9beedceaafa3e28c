package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.Types;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Joins only the first rows of the input that a top-N is ordered by. The sort above the join
/// stays.
///
/// ```
/// TopN[a.k](LeftJoin(a, b))  =>  TopN[a.k](LeftJoin(TopN[k](a), b))
/// TopN[a.k](Join(a, b))      =>  TopN[a.k](Join(a in the order of k until enough rows match, b))
/// ```

record PushTopNThroughJoin(Planner planner) {
  /// At or above this estimated fraction, all rows are assumed to match.
  private static final double ALL_MATCH = 0.9;

  private static final double PAGE_ROWS_MIN = 64;

  /// Stopping early is preferred up to this factor of cost, since it suffers less from
  /// underestimates.
  private static final double PREFERENCE = 1.2;

  /// Returns the first rows of the left input of a left join, or null if the rule does not match.
  /// Each of these rows yields at least one output row.
  @Nullable JoinInput preservedInput(Join join, BitSet needed, RequiredProperties required) {
    TopN topN = required.rankingWithin(0, join.left().columns().size());
    if (topN == null
        || join.kind() != Kind.LEFT
        || !planner.context().isEnabled(RuleName.PUSH_TOP_N_THROUGH_JOIN)) {
      return null;
    }
    return JoinInput.fixed(
        planner.firstRows(join.left(), needed, topN), planner.estimator().of(join.left()));
  }

  /// Returns the better of a plan for all rows of inner joins and one that stops early.
  PhysicalPlan inner(
      JoinGraph graph, JoinEnumerator orders, PhysicalPlan all, RequiredProperties required) {
    if (!graph.residual().isEmpty()
        || !planner.context().isEnabled(RuleName.PUSH_TOP_N_THROUGH_JOIN)) {
      return all;
    }
    for (int i = 0; i < graph.inputs().size(); i++) {
      JoinGraph.Input input = graph.inputs().get(i);
      TopN topN = required.rankingWithin(input.first(), input.end());
      if (topN == null || !LogicalPlans.isTable(input.query())) {
        continue;
      }
      double matching = all.rows() / planner.estimator().of(input.query()).rows();
      int count = Math.max(1, topN.count());
      // A second page costs round trips, so the first has a margin if the joins will drop rows.
      double firstPage =
          matching >= ALL_MATCH ? count : Math.max(2 * count / matching, PAGE_ROWS_MIN);
      PhysicalPlan ordered =
          planner.plan(
              input.query(),
              RequiredProperties.of(orders.neededOf(i))
                  .ordered(topN.keys())
                  .limited((long) firstPage));
      if (ordered.sorted()) {
        int slot = planner.context().runtimeValue(Types.INT8, 0).slot();
        PhysicalPlan few =
            orders.drivenBy(
                i,
                ordered
                    .under(new PhysicalOperator.TopNDriver(ordered, slot, topN.count()))
                    .stoppedAfter(firstPage));
        return few.cost().total() <= PREFERENCE * all.cost().total()
            ? few.under(new PhysicalOperator.TopNJoin(few, slot))
            : all;
      }
    }
    return all;
  }
}
