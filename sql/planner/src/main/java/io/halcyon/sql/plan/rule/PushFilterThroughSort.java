package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.logical.RuleName;
import org.jspecify.annotations.Nullable;

/// Filters rows before they are sorted.
///
/// ```
/// Filter[p](Sort(a))  =>  Sort(Filter[p](a))
/// ```

final class PushFilterThroughSort implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_THROUGH_SORT;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return node instanceof Filter filter && filter.input() instanceof BoundQuery.Sort
        ? context.pushDown(filter, each -> each)
        : null;
  }
}
