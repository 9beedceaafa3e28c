package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Factors the conjuncts that all operands of an `OR` share out of it, so that they can be join
/// keys or index bounds. A conjunct that can fail stays behind the ones that guard it.
///
/// ```
/// (p AND q) OR (p AND r)  =>  p AND (q OR r)
/// ```

final class FactorDisjunction implements Rule {
  @Override
  public RuleName name() {
    return RuleName.FACTOR_DISJUNCTION;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    BoundExpression condition =
        switch (node) {
          case Filter filter -> filter.condition();
          case Join join -> join.condition();
          default -> null;
        };
    List<BoundExpression> conjuncts = new ArrayList<>();
    boolean changed = false;
    for (BoundExpression conjunct : Conjuncts.of(condition)) {
      List<BoundExpression> factors =
          conjunct instanceof BoundExpression.Or or ? factors(or, context.planning()) : List.of();
      changed |= !factors.isEmpty();
      conjuncts.addAll(factors.isEmpty() ? List.of(conjunct) : factors);
    }
    if (!changed) {
      return null;
    }
    return node instanceof Join join
        ? LogicalPlans.withCondition(join, conjuncts)
        : LogicalPlans.filter(((Filter) node).input(), conjuncts);
  }

  private static List<BoundExpression> factors(BoundExpression.Or or, PlanningContext context) {
    List<List<BoundExpression>> operands = Lists.map(Conjuncts.disjuncts(or), Conjuncts::of);
    List<BoundExpression> common = new ArrayList<>(operands.getFirst());
    operands.forEach(common::retainAll);
    common.removeIf(each -> !context.neverFails(each));
    if (common.isEmpty() || !DeterminismAnalyzer.isDeterministic(or)) {
      return List.of();
    }
    operands.forEach(operand -> operand.removeAll(common));
    if (!Lists.any(operands, List::isEmpty)) {
      common.add(new BoundExpression.Or(or.at(), Lists.map(operands, Conjuncts::all)));
    }
    return common;
  }
}
