package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plan that evaluates a correlated subquery for many outer rows at once.

public sealed interface BatchedSubquery {
  /// The plan for a subquery that is correlated by equalities. Its rows end with one column for
  /// each key.
  ///
  /// @param keys the key expressions over the outer rows
  /// @param bindings the runtime values of `restricted`, computed from the outer rows
  /// @param restricted returns the rows for some keys
  /// @param whole returns the rows for all keys; used after more than `keysMax` keys were requested
  /// @param unmatched returns the rows for a key that matches nothing; null if there are none
  /// @param bounds the offset and limit for the rows of each key
  record ByKeys(
      List<BoundExpression> keys,
      List<Binding> bindings,
      PhysicalPlan restricted,
      PhysicalPlan whole,
      double keysMax,
      @Nullable PhysicalPlan unmatched,
      LimitBounds bounds)
      implements BatchedSubquery {}

  /// The plan for a subquery that is joined with its outer rows. Its rows end with the outer row's
  /// number.
  ///
  /// @param domain the work table that has `outerColumns` and the number of each outer row
  /// @param outerRowsMin with fewer distinct outer rows, the subquery runs once per row
  /// @param bounds the offset and limit for the rows of each outer row
  record ByJoin(
      PhysicalPlan plan,
      BoundQuery.WorkTable domain,
      List<Integer> outerColumns,
      int outerRowsMin,
      LimitBounds bounds)
      implements BatchedSubquery {}
}
