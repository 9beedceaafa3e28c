package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Puts the values of parameters into the predicates of a scan, for statistics and partial indexes.
/// A parameter stays where its value cannot change the plan, so that the plan can be reused.
///
/// ```
/// Filter[$1 IS NULL OR x > $1](t)  =>  Filter[x > 7](t)
/// ```

final class SimplifyScanPredicates implements Rule {
  @Override
  public RuleName name() {
    return RuleName.SIMPLIFY_SCAN_PREDICATES;
  }

  @Override
  public boolean matchesOwnResult() {
    return true;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Filter(BoundQuery.Scan scan, var condition))
        || scan.relation().kind().computed()) {
      return null;
    }
    TableProfile table = context.planning().profile(scan.relation());
    List<BoundExpression> conjuncts = Conjuncts.of(condition);
    List<Integer> equated = Lists.map(conjuncts, SimplifyScanPredicates::equatedColumn);
    if (equated.containsAll(table.primaryKey())) {
      return null;
    }
    PredicateSimplifier simplifier =
        new PredicateSimplifier(
            context.planning()::value, each -> context.planning().generic(scan.relation(), each));
    List<BoundExpression> simplified = new ArrayList<>();
    for (int i = 0; i < conjuncts.size(); i++) {
      BoundExpression conjunct = conjuncts.get(i);
      boolean stays =
          equated.get(i) >= 0
              ? !table.isValueSensitive(equated.get(i))
              : !Conjuncts.movable(conjunct);
      List<BoundExpression> left = stays ? List.of(conjunct) : simplifier.simplify(conjunct);
      if (left == null) {
        return new Filter(scan, new Constant(condition.at(), Types.BOOL, -1, false));
      }
      simplified.addAll(left);
    }
    return LogicalPlans.filter(scan, simplified);
  }

  /// Returns the column that a predicate equates with a parameter or constant; -1 if it does not.
  private static int equatedColumn(BoundExpression predicate) {
    return predicate instanceof Call call
            && Operators.isEquality(call.function().id())
            && Folding.isImmutable(call.arguments().getLast(), true)
        ? Comparisons.columnIndex(call.arguments().getFirst())
        : -1;
  }
}
