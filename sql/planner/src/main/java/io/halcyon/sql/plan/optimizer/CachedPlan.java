package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.plan.logical.Environment;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A plan with the conditions under which it may be reused.
///
/// @param plan a plan or a batched subquery; empty if a subquery cannot be batched
/// @param assumptions null if the plan serves only the execution for which it was made
/// @param statistics the assumptions that only new statistics break
record CachedPlan(
    Optional<?> plan,
    Kind kind,
    @Nullable List<Predicate<Environment>> assumptions,
    List<Predicate<Environment>> statistics) {
  /// How a plan depends on the values of parameters.
  enum Kind {
    /// Planning asked for no value except limits.
    INDEPENDENT,
    CUSTOM,
    /// Adopted for a range of estimates, by {@link GenericPlanner}.
    GENERIC,
    /// Made without values, as `force_generic_plan` demands.
    FORCED
  }

  static CachedPlan of(Optional<?> plan, Kind kind, PlanningContext context) {
    return new CachedPlan(plan, kind, context.assumptions(), context.statistics());
  }

  boolean holds(Environment now) {
    return assumptions != null && !Lists.any(assumptions, each -> !each.test(now));
  }

  boolean isOutdated(Environment now) {
    return Lists.any(statistics, each -> !each.test(now));
  }
}
