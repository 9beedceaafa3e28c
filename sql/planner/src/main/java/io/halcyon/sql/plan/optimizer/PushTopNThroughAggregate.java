package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Groups only the rows of the first groups in the order of a key. The bound of that key is found
/// when the plan runs, from the first rows of the input.
///
/// ```
/// TopN[k, 20](Group[k](a))  =>  TopN[k, 20](Group[k](Filter[k <= 20th distinct k](a)))
/// ```

record PushTopNThroughAggregate(Planner planner) {
  private static final double ROWS_MIN = 5_000;

  /// The number of rows that each probe reads, as a multiple of the expected rows of the first
  /// groups.
  private static final List<Double> PROBE_SIZES = List.of(1.5, 4.0, 16.0);

  /// Returns the cheaper of a plan for all groups and a plan for the first groups.
  ///
  /// @param keys the grouping keys over the input of `grouping`, which returns them as its first
  ///   columns
  PhysicalPlan apply(
      BoundQuery grouping,
      List<BoundExpression> keys,
      PhysicalPlan all,
      RequiredProperties required) {
    TopN topN = required.topN();
    if (topN == null
        || topN.count() == 0
        || !planner.explores(RuleName.PUSH_TOP_N_THROUGH_AGGREGATE)
        || !(topN.expressions().getFirst() instanceof Column first
            && first.levelsUp() == 0
            && first.index() < keys.size()
            && keys.get(first.index()) instanceof Column key
            && key.levelsUp() == 0)) {
      return all;
    }
    BoundQuery input = LogicalPlans.inputs(grouping).getFirst();
    Estimate estimate = planner.estimator().of(input);
    if (estimate.rows() < ROWS_MIN
        || estimate.column(key).origin() == null
        || Operators.exact("<", key.type(), key.type()) == null
        || !DeterminismAnalyzer.isDeterministicUnderAnyPlan(input)) {
      return all;
    }
    SortKey order =
        new SortKey(key, topN.keys().getFirst().descending(), topN.keys().getFirst().nullsFirst());
    RuntimeValue bound = planner.context().runtimeValue(key.type(), topN.count());
    List<PhysicalPlan> probes = probes(withSameKeys(input, key), order, bound);
    BoundQuery bounded =
        LogicalPlans.withInputs(
            grouping, List.of(compared(input, key, order.descending() ? ">=" : "<=", bound)));
    PhysicalPlan few = planner.optimize(bounded, RequiredProperties.of(required.needed()));
    return all.orCheaper(
        few.under(
                new PhysicalOperator.TopNGroups(few, all, probes, key.index(), topN.count(), bound))
            .estimated(few.rows(), few.cost().plus(probes.getFirst().cost().blocking())));
  }

  private List<PhysicalPlan> probes(BoundQuery rows, SortKey order, RuntimeValue bound) {
    Estimate estimate = planner.estimator().of(rows);
    double expected =
        bound.expectedValues() * estimate.rows() / estimate.groups(List.of(order.expression()));
    RuntimeValue passed = new RuntimeValue(bound.at(), bound.type(), -1, bound.slot(), 0);
    BoundQuery later =
        planner.rewrite(compared(rows, order.expression(), order.descending() ? "<" : ">", passed));
    List<PhysicalPlan> probes = new ArrayList<>();
    for (double size : PROBE_SIZES) {
      probes.add(
          planner.firstRows(
              probes.isEmpty() ? rows : later,
              new BitSet(),
              new TopN(List.of(order), (int) Math.min(Batch.ROWS - 1, size * expected))));
    }
    return List.copyOf(probes);
  }

  /// Drops left joins, which neither add nor remove values of a column of their left input.
  private static BoundQuery withSameKeys(BoundQuery input, Column key) {
    return input instanceof Join join
            && join.kind() == Kind.LEFT
            && key.index() < join.left().columns().size()
        ? withSameKeys(join.left(), key)
        : input;
  }

  private static BoundQuery compared(
      BoundQuery input, BoundExpression key, String symbol, RuntimeValue bound) {
    List<BoundExpression> predicates = new ArrayList<>();
    Comparisons.compare(key, symbol, bound, predicates);
    return LogicalPlans.filter(input, predicates);
  }
}
