package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives a predicate for one input of a join from an `OR` over both, if each operand restricts
/// it.
///
/// ```
/// (a.x = 1 AND b.y = 2) OR (a.x = 3 AND b.y = 4)  implies  a.x = 1 OR a.x = 3
/// ```

final class InferPredicatesFromDisjunction implements Rule {
  @Override
  public RuleName name() {
    return RuleName.INFER_PREDICATES_FROM_DISJUNCTION;
  }

  @Override
  public boolean matchesOwnResult() {
    return true;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Join join) || join.lateral() || join.kind() == Kind.FULL) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    List<BoundExpression> on = Conjuncts.of(join.condition());
    List<BoundExpression> inferred = new ArrayList<>();
    for (BoundExpression conjunct : on) {
      if (conjunct instanceof BoundExpression.Or or && Conjuncts.movable(or)) {
        if (join.kind() != Kind.LEFT) {
          infer(or, 0, leftWidth, context.planning(), inferred);
        }
        if (join.kind() != Kind.RIGHT) {
          infer(or, leftWidth, join.columns().size(), context.planning(), inferred);
        }
      }
    }
    return inferred.isEmpty()
        ? null
        : LogicalPlans.withCondition(join, Conjuncts.union(on, inferred));
  }

  private static void infer(
      BoundExpression.Or or,
      int from,
      int to,
      PlanningContext context,
      List<BoundExpression> inferred) {
    if (isWithin(or, from, to)) {
      return;
    }
    List<List<BoundExpression>> operands =
        Lists.map(
            Conjuncts.disjuncts(or),
            operand ->
                Lists.filter(
                    Conjuncts.of(operand),
                    each -> isWithin(each, from, to) && context.neverFails(each)));
    if (!Lists.any(operands, List::isEmpty)) {
      inferred.add(new BoundExpression.Or(or.at(), Lists.map(operands, Conjuncts::all)));
    }
  }

  private static boolean isWithin(BoundExpression predicate, int from, int to) {
    BitSet columns = Conjuncts.columns(predicate);
    return columns.nextSetBit(0) >= from && columns.length() <= to;
  }
}
