package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.plan.logical.PlanningContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a join without keys finds candidate matches instead of trying every pair.

public sealed interface JoinSearch permits Alternatives, Band {
  /// Returns null if no conjunct of a join condition can be searched for.
  static @Nullable JoinSearch of(List<BoundExpression> on, int leftWidth, PlanningContext context) {
    JoinSearch named = Alternatives.of(on, leftWidth);
    return named == null ? Band.of(on, leftWidth, context) : named;
  }

  /// Returns the name of the join method.
  String method();
}
