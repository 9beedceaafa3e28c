package io.halcyon.sql.plan.optimizer;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a projection: prunes the expressions that nothing reads, and passes orders on to its
/// input.

record ProjectPlanner(Planner planner) {
  /// @param predicates the predicates over the projected rows that could not be pushed below the
  ///   projection
  PhysicalPlan plan(
      Project project, List<BoundExpression> predicates, RequiredProperties required) {
    List<BoundExpression> expressions =
        LogicalPlans.pruned(project.expressions(), required.reading(predicates).needed());
    List<SortKey> order = below(required.order(), expressions);
    boolean keepsOrder = order.size() == required.order().size();
    RequiredProperties below =
        new RequiredProperties(
            Conjuncts.columns(expressions),
            order,
            required.rowsMax(),
            required.rowsEach(),
            null,
            required.underLimit() && keepsOrder);
    if (!predicates.isEmpty() || !keepsOrder) {
      below = below.beforeFilter();
    }
    PhysicalPlan input =
        planner.plan(
            project.input(),
            below.ranked(predicates.isEmpty() ? below(required.topN(), expressions) : null));
    boolean sorted = input.sorted() && keepsOrder;
    return new PhysicalPlan(
        new PhysicalOperator.Project(input, expressions, predicates, required.rowsWanted(sorted)),
        project.columns(),
        input.rows() * planner.estimator().selectivity(project, predicates),
        CostModel.width(project.columns(), required.needed()),
        input
            .cost()
            .plus(
                planner.subqueries().of(expressions, input.rows())
                    + planner.subqueries().of(predicates, input.rows())),
        sorted);
  }

  /// Rewrites a top-N over a projection into one over its input. Returns null if that is not
  /// possible.
  private static @Nullable TopN below(@Nullable TopN topN, List<BoundExpression> expressions) {
    if (topN == null
        || !topN.expressions().stream()
            .allMatch(key -> Conjuncts.substitutable(key, expressions))) {
      return null;
    }
    TopN below = topN.with(key -> Conjuncts.substitute(key, expressions::get));
    return below.expressions().stream().allMatch(Conjuncts::movable) ? below : null;
  }

  /// Rewrites a sort order over a projection into one over its input. Returns an empty list unless
  /// every key is an input column.
  private static List<SortKey> below(List<SortKey> order, List<BoundExpression> expressions) {
    List<SortKey> below = new ArrayList<>();
    for (SortKey key : order) {
      BoundExpression.Column column = Comparisons.sortedColumn(key.expression());
      BoundExpression.Column source =
          column == null ? null : Comparisons.sortedColumn(expressions.get(column.index()));
      if (source == null) {
        return List.of();
      }
      below.add(
          new SortKey(
              BoundExpression.Relabel.collatingLike(key.expression().type(), source),
              key.descending(),
              key.nullsFirst()));
    }
    return below;
  }
}
