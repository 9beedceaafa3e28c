package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plan that answers a correlated subquery for many outer rows at once.

public sealed interface BatchedSubquery {
  /// For a subquery that is correlated by equalities. Its rows end with one column for each key.
  ///
  /// @param keys over the outer rows
  /// @param bindings over the outer rows, for `restricted`
  /// @param restricted gives the rows for some keys
  /// @param whole gives the rows for all keys, and runs once more than `keysMax` were asked for
  /// @param unmatched gives the rows for a key that matches nothing; null if there are none
  /// @param bounds of the rows for each key
  record ByKeys(
      List<BoundExpression> keys,
      List<Binding> bindings,
      PhysicalPlan restricted,
      PhysicalPlan whole,
      double keysMax,
      @Nullable PhysicalPlan unmatched,
      LimitBounds bounds)
      implements BatchedSubquery {}

  /// For a subquery that is joined with its outer rows. Its rows end with the outer row's number.
  ///
  /// @param domain the work table that has `outerColumns` and the number of each outer row
  /// @param outerRowsMin for fewer distinct outer rows, the subquery runs for each
  /// @param bounds of the rows for each outer row
  record ByJoin(
      PhysicalPlan plan,
      BoundQuery.WorkTable domain,
      List<Integer> outerColumns,
      int outerRowsMin,
      LimitBounds bounds)
      implements BatchedSubquery {}
}
