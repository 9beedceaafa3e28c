package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Moves predicates into the condition of an inner join, or to the preserved input of another join.
///
/// ```
/// Filter[p](Join[q](a, b))  =>  Join[q AND p](a, b)
/// ```

final class PushFilterIntoJoin implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_INTO_JOIN;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Filter filter && filter.input() instanceof Join join)) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    List<BoundExpression> pushed = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    List<BoundExpression> conjuncts = Conjuncts.of(filter.condition());
    for (BoundExpression conjunct : conjuncts) {
      BitSet columns = Conjuncts.columns(conjunct);
      boolean fits =
          switch (join.kind()) {
            case INNER -> !join.lateral() || columns.length() <= leftWidth;
            case LEFT -> columns.length() <= leftWidth;
            case RIGHT -> !join.lateral() && columns.nextSetBit(0) >= leftWidth;
            case FULL -> false;
          };
      (fits && context.belongsBelow(conjunct, conjuncts, filter) ? pushed : kept).add(conjunct);
    }
    return pushed.isEmpty() ? null : LogicalPlans.filter(push(join, pushed), kept);
  }

  private static BoundQuery push(Join join, List<BoundExpression> predicates) {
    if (JoinGraph.isInnerJoin(join)) {
      return LogicalPlans.withCondition(
          join, Conjuncts.union(Conjuncts.of(join.condition()), predicates));
    }
    int leftWidth = join.left().columns().size();
    return LogicalPlans.withInputs(
        join,
        join.kind() == Kind.RIGHT
            ? List.of(
                join.left(),
                LogicalPlans.filter(
                    join.right(),
                    Lists.map(predicates, each -> BoundTrees.shift(each, -leftWidth))))
            : List.of(LogicalPlans.filter(join.left(), predicates), join.right()));
  }
}
