package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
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

  /// Without an order it must be this much cheaper, since a join without matches reads everything.
  private static final double ANY_ROWS_GAIN_MIN = 2;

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
    if (required.order().isEmpty()) {
      return required.rowsMax() < Batch.ROWS
          ? anyRows(graph, orders, all, required.rowsMax())
          : all;
    }
    for (int i = 0; i < graph.inputs().size(); i++) {
      JoinGraph.Input input = graph.inputs().get(i);
      TopN topN = required.rankingWithin(input.first(), input.end());
      if (topN == null || !LogicalPlans.isTable(input.query())) {
        continue;
      }
      double firstPage = firstPage(input, all, topN.count());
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
                    .stoppedAfter(firstPage),
                true);
        return few.cost().total() <= PREFERENCE * all.cost().total()
            ? few.under(new PhysicalOperator.TopNJoin(few, slot))
            : all;
      }
    }
    return all;
  }

  /// Returns how many rows of an input are read at first for some joined rows.
  private double firstPage(JoinGraph.Input input, PhysicalPlan all, long wanted) {
    double matching = all.rows() / planner.estimator().of(input.query()).rows();
    long count = Math.max(1, wanted);
    // A second page costs round trips, so the first has a margin if the joins will drop rows.
    return matching >= ALL_MATCH ? count : Math.max(2 * count / matching, PAGE_ROWS_MIN);
  }

  /// Returns the plan for a limit without an order, as in `EXISTS`. Lookups for a few rows of the
  /// smallest table may beat a hash table that must be complete before the first row.
  private PhysicalPlan anyRows(
      JoinGraph graph, JoinEnumerator orders, PhysicalPlan all, long count) {
    double whole = all.stoppedAfter((double) count).cost().total();
    JoinGraph.Input smallest =
        Collections.min(
            graph.inputs(),
            Comparator.comparingDouble(each -> planner.estimator().of(each.query()).rows()));
    if (whole < ANY_ROWS_GAIN_MIN * CostModel.ROUND_TRIP * graph.inputs().size()
        || !LogicalPlans.isTable(smallest.query())
        || !graph.inputs().stream()
            .allMatch(each -> DeterminismAnalyzer.isDeterministic(each.query()))) {
      return all;
    }
    int index = graph.inputs().indexOf(smallest);
    double firstPage = firstPage(smallest, all, count);
    PhysicalPlan first =
        planner.plan(
            smallest.query(),
            RequiredProperties.of(orders.neededOf(index)).limited((long) firstPage));
    PhysicalPlan few = orders.drivenBy(index, first.stoppedAfter(firstPage), false);
    return ANY_ROWS_GAIN_MIN * few.cost().total() < whole ? few : all;
  }
}
