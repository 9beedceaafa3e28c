package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.logical.Leakproof;
import io.halcyon.sql.plan.logical.RuleName;
import org.jspecify.annotations.Nullable;

/// Pushes {@link Leakproof} predicates below a security barrier. No other rule crosses one.
///
/// ```
/// Filter[x = 1](Barrier(a))  =>  Barrier(Filter[x = 1](a))
/// ```

final class PushFilterThroughBarrier implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_THROUGH_BARRIER;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return node instanceof Filter filter && filter.input() instanceof BoundQuery.Barrier barrier
        ? context.pushDown(
            filter, each -> new Leakproof(context.planning()::fold).within(barrier, each))
        : null;
  }
}
