package io.halcyon.sql.plan.rule;

import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.RuleName;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Pushes predicates into both inputs of `UNION`, `INTERSECT` and `EXCEPT`. A predicate that can
/// fail stays above the last two, which remove rows.
///
/// ```
/// Filter[p](Union(a, b))  =>  Union(Filter[p](a), Filter[p](b))
/// ```

final class PushFilterThroughSetOperation implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_THROUGH_SET_OPERATION;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return node instanceof Filter filter && filter.input() instanceof BoundQuery.SetOperation set
        ? context.pushDown(filter, each -> goesBelow(each, set) ? each : null)
        : null;
  }

  /// A predicate that distinguishes equal values, such as 1.0 and 1.00, could remove the row that
  /// is to be subtracted.
  private static boolean goesBelow(BoundExpression condition, BoundQuery.SetOperation set) {
    return Conjuncts.movable(condition)
        && (set.operator() == Query.SetOperator.UNION || !Fallibility.dependsOnRow(condition))
        && ((set.all() && set.operator() == Query.SetOperator.UNION)
            || !Comparisons.readsNondeterministic(condition))
        && (set.operator() != Query.SetOperator.EXCEPT
            || Conjuncts.columns(condition).stream()
                .mapToObj(column -> set.columns().get(column).type())
                .allMatch(
                    type -> type.physicalType() == PhysicalType.LONG || type.equals(Types.TEXT)));
  }
}
