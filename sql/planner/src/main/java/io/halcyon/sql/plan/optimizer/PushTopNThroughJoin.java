package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.estimate.Estimate;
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
import java.util.List;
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

  /// Returns the first rows of the left input of a left or lateral join, or null if the rule does
  /// not match. Each of these rows yields at least one output row.
  @Nullable JoinInput preservedInput(Join join, BitSet needed, RequiredProperties required) {
    TopN topN = required.rankingWithin(0, join.left().columns().size());
    if (required.topN() == null
        || !keepsLeftRows(join)
        || !planner.context().isEnabled(RuleName.PUSH_TOP_N_THROUGH_JOIN)) {
      return null;
    }
    Estimate all = planner.estimator().of(join.left());
    PhysicalPlan first =
        topN == null
            ? firstPeerGroups(join.left(), needed, required, required.topN().count(), all.rows())
            : planner.firstRows(join.left(), needed, topN);
    return first == null ? null : JoinInput.fixed(first, all);
  }

  /// Returns the first rows of a table by the leading keys of a top-N, and the peers of the last;
  /// null if no index has these keys.
  private @Nullable PhysicalPlan firstPeerGroups(
      BoundQuery table, BitSet needed, RequiredProperties required, int count, double rows) {
    PresortedTopN.Ordered first =
        LogicalPlans.isTable(table)
            ? new PresortedTopN(planner)
                .byLeadingKeys(
                    table,
                    needed,
                    required.leadingKeysWithin(0, table.columns().size()),
                    count,
                    rows)
            : null;
    if (first == null) {
      return null;
    }
    int slot = planner.context().runtimeValue(Types.INT8, 0).slot();
    PhysicalPlan driver = first.driver(slot, count, true);
    return driver.under(new PhysicalOperator.TopNJoin(driver, slot)).withSorted(false);
  }

  /// Returns whether each left row yields a row, and nothing observes the joining of the others.
  private static boolean keepsLeftRows(Join join) {
    if (!join.lateral()) {
      return join.kind() == Kind.LEFT;
    }
    return (join.kind() == Kind.LEFT || (isAlwaysTrue(join.condition()) && hasOneRow(join.right())))
        && !DeterminismAnalyzer.hasEffects(join.right());
  }

  private static boolean isAlwaysTrue(@Nullable BoundExpression condition) {
    return condition == null
        || (condition instanceof BoundExpression.Constant constant
            && Boolean.TRUE.equals(constant.value()));
  }

  private static boolean hasOneRow(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Project project -> hasOneRow(project.input());
      case BoundQuery.Group group -> group.keys().isEmpty();
      default -> false;
    };
  }

  /// Returns the left input of a lateral join in the order of a top-N, which the join preserves;
  /// null unless it is a table with an index in that order.
  @Nullable PhysicalPlan orderedInput(Join join, BitSet needed, RequiredProperties required) {
    TopN topN = required.rankingWithin(0, join.left().columns().size());
    if (topN == null
        || !topN.keys().equals(required.order())
        || !LogicalPlans.isTable(join.left())
        || DeterminismAnalyzer.hasEffects(join)
        || !planner.context().isEnabled(RuleName.PUSH_TOP_N_THROUGH_JOIN)) {
      return null;
    }
    double firstPage = Math.max(2 * topN.count(), PAGE_ROWS_MIN);
    PhysicalPlan ordered =
        planner.plan(
            join.left(),
            RequiredProperties.of(needed).ordered(topN.keys()).limited((long) firstPage));
    return ordered.sorted() ? ordered : null;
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
    TopN topN = required.topN();
    for (int i = 0; topN != null && i < graph.inputs().size(); i++) {
      JoinGraph.Input input = graph.inputs().get(i);
      List<SortKey> keys = required.leadingKeysWithin(input.first(), input.end());
      PresortedTopN.Ordered first =
          keys.isEmpty() || !LogicalPlans.isTable(input.query())
              ? null
              : ordered(input, orders.neededOf(i), keys, topN, all);
      if (first != null) {
        int slot = planner.context().runtimeValue(Types.INT8, 0).slot();
        boolean partial = first.keys().size() < topN.keys().size();
        PhysicalPlan few = orders.drivenBy(i, first.driver(slot, topN.count(), partial), true);
        return few.cost().total() <= PREFERENCE * all.cost().total()
            ? few.under(new PhysicalOperator.TopNJoin(few, slot))
            : all;
      }
    }
    return all;
  }

  /// Plans an input in the order of all keys of a top-N, or else of some leading ones; returns null
  /// if no index has either.
  ///
  /// @param keys the leading keys that are columns of the input
  private PresortedTopN.@Nullable Ordered ordered(
      JoinGraph.Input input, BitSet needed, List<SortKey> keys, TopN topN, PhysicalPlan all) {
    double firstPage = firstPage(input, all, topN.count());
    boolean complete = keys.size() == topN.keys().size();
    if (complete) {
      PhysicalPlan plan =
          planner.plan(
              input.query(), RequiredProperties.of(needed).ordered(keys).limited((long) firstPage));
      if (plan.sorted()) {
        return new PresortedTopN.Ordered(plan, keys, firstPage);
      }
    }
    return all.cost().total() < PresortedTopN.COST_MIN
        ? null
        : new PresortedTopN(planner)
            .byLeadingKeys(
                input.query(),
                needed,
                complete ? keys.subList(0, keys.size() - 1) : keys,
                firstPage,
                planner.estimator().of(input.query()).rows());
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
