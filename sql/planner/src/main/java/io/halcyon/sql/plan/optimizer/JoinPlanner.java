package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.JoinKeyGuards;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.plan.physical.Cost;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.plan.rule.CommuteRightJoin;
import io.halcyon.sql.plan.rule.EliminateOuterJoin;
import java.util.BitSet;
import java.util.List;

/// Plans joins. Inner joins are reordered; outer and lateral joins keep their place.

record JoinPlanner(Planner planner) {
  PhysicalPlan plan(Join join, RequiredProperties required) {
    if (join.lateral()) {
      return lateral(join, required);
    }
    if (join.kind() == Kind.INNER) {
      JoinGraph graph = JoinGraph.of(join);
      JoinEnumerator orders =
          new JoinEnumerator(planner, graph, required.unordered(required.needed()));
      PhysicalPlan best =
          new PushTopNThroughJoin(planner).inner(graph, orders, orders.best(), required);
      return new FilterPlanner(planner).check(join, best, graph.residual(), required);
    }
    BoundQuery alone = new EliminateOuterJoin(planner.context()).apply(join, required.needed());
    if (alone != null) {
      return planner.plan(alone, required);
    }
    PhysicalPlan plan = outer(join, required);
    BoundQuery commuted =
        planner.explores(RuleName.COMMUTE_RIGHT_JOIN) ? CommuteRightJoin.apply(join) : null;
    return commuted == null ? plan : plan.orCheaper(planner.plan(commuted, required));
  }

  private PhysicalPlan outer(Join join, RequiredProperties required) {
    int leftWidth = join.left().columns().size();
    List<BoundExpression> on =
        JoinKeyGuards.guardPredicates(Conjuncts.of(join.condition()), leftWidth);
    BitSet read = required.reading(on).needed();
    RequiredProperties ofLeft = required.unordered(read.get(0, leftWidth));
    JoinInput first =
        new PushTopNThroughJoin(planner).preservedInput(join, ofLeft.needed(), required);
    JoinInput left = first == null ? JoinInput.of(planner, join.left(), ofLeft) : first;
    JoinInput right =
        JoinInput.of(
            planner,
            join.right(),
            RequiredProperties.of(read.get(leftWidth, join.columns().size())));
    JoinKind kind = JoinKind.of(join.kind());
    double rows =
        CardinalityEstimator.join(kind, left.estimate(), leftWidth, right.estimate(), on).rows();
    return new JoinMethodSelector(planner, ofLeft.underLimit(), false)
        .join(kind, left, right, on, rows, required.needed());
  }

  private PhysicalPlan lateral(Join join, RequiredProperties required) {
    int leftWidth = join.left().columns().size();
    BitSet read = required.reading(Conjuncts.of(join.condition())).needed();
    BitSet ofRight = read.get(leftWidth, join.columns().size());
    BoundQuery right =
        ofRight.cardinality() == join.right().columns().size()
            ? join.right()
            : pruned(join.right(), ofRight);
    Join narrowed =
        new Join(join.kind(), join.left(), right, join.condition(), true, join.columns());
    BitSet needed = OuterReferences.columns(join.right());
    needed.or(read.get(0, leftWidth));
    PushTopNThroughJoin topN = new PushTopNThroughJoin(planner);
    JoinInput first = topN.preservedInput(join, needed, required);
    PhysicalPlan ordered = first == null ? topN.orderedInput(join, needed, required) : null;
    PhysicalPlan left =
        first != null
            ? first.plan()
            : ordered != null ? ordered : planner.plan(join.left(), required.unordered(needed));
    Cost cost =
        left.cost()
            .plus(left.rows() + planner.subqueries().of(narrowed.right(), false, left.rows()));
    PhysicalPlan plan =
        planner.of(new PhysicalOperator.LateralJoin(left, narrowed), join, required, cost);
    double part = first == null ? 1 : left.rows() / planner.estimator().of(join.left()).rows();
    return plan.estimated(plan.rows() * part, cost.plus(plan.rows() * part * CostModel.ROW))
        .withSorted(ordered != null);
  }

  /// Returns a query whose select list computes only the needed columns. It is planned apart from
  /// the join, so requirements do not reach it.
  private static BoundQuery pruned(BoundQuery query, BitSet needed) {
    return switch (query) {
      case BoundQuery.Limit(var input, var count, var offset) ->
          new BoundQuery.Limit(pruned(input, needed), count, offset);
      case BoundQuery.Sort(var input, var keys, var columns) ->
          new BoundQuery.Sort(
              pruned(input, RequiredProperties.of(needed).ordered(keys).needed()), keys, columns);
      case BoundQuery.Project(var input, var columns, var expressions) ->
          new BoundQuery.Project(input, columns, LogicalPlans.pruned(expressions, needed));
      default -> query;
    };
  }
}
