package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import org.jspecify.annotations.Nullable;

/// Merges adjacent filters. The inner predicates come first, because the outer ones may fail for
/// the rows that they exclude.
///
/// ```
/// Filter[q](Filter[p](a))  =>  Filter[p AND q](a)
/// ```

final class MergeFilters implements Rule {
  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return node instanceof Filter(Filter(var input, var inner), var outer)
        ? LogicalPlans.filter(input, Conjuncts.union(Conjuncts.of(inner), Conjuncts.of(outer)))
        : null;
  }
}
