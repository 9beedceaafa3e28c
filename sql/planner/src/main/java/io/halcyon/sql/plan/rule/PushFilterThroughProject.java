package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.RuleName;
import org.jspecify.annotations.Nullable;

/// Pushes predicates below a projection, unless they read a volatile or correlated expression.
///
/// ```
/// Filter[y > 1](Project[y: x + 1](a))  =>  Project[y: x + 1](Filter[x + 1 > 1](a))
/// ```

final class PushFilterThroughProject implements Rule {
  @Override
  public RuleName name() {
    return RuleName.PUSH_FILTER_THROUGH_PROJECT;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return node instanceof Filter filter && filter.input() instanceof Project project
        ? context.pushDown(filter, each -> Conjuncts.below(each, project.expressions()))
        : null;
  }
}
