package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Pushes the conjuncts of a join condition that read one input into it, unless the join preserves
/// its rows.
///
/// ```
/// Join[a.x = b.x AND b.y = 1](a, b)  =>  Join[a.x = b.x](a, Filter[y = 1](b))
/// ```

final class PushJoinCondition implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_JOIN_CONDITION;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Join join) || join.kind() == Kind.FULL) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    List<BoundExpression> left = new ArrayList<>();
    List<BoundExpression> right = new ArrayList<>();
    List<BoundExpression> on = new ArrayList<>();
    for (BoundExpression conjunct : Conjuncts.of(join.condition())) {
      BitSet columns = Conjuncts.columns(conjunct);
      boolean movable = Conjuncts.movable(conjunct);
      if (join.kind() != Kind.LEFT
          && columns.length() <= leftWidth
          && (movable || LateralGuards.isGuard(columns, asInner(join)))) {
        left.add(conjunct);
      } else if (join.kind() != Kind.RIGHT
          && !join.lateral()
          && columns.nextSetBit(0) >= leftWidth
          && (movable || LateralGuards.isGuard(columns, asInner(join)))) {
        right.add(BoundTrees.shift(conjunct, -leftWidth));
      } else {
        on.add(conjunct);
      }
    }
    return left.isEmpty() && right.isEmpty()
        ? null
        : new Join(
            join.kind(),
            LogicalPlans.filter(join.left(), left),
            LogicalPlans.filter(join.right(), right),
            Conjuncts.allOrNull(on),
            join.lateral(),
            join.columns());
  }

  /// A join's own condition may be pushed into the input that a filter above it may not.
  private static Join asInner(Join join) {
    return new Join(Kind.INNER, join.left(), join.right(), null, join.lateral(), join.columns());
  }
}
