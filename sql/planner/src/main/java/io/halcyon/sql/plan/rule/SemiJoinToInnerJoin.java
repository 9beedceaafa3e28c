package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.plan.logical.LogicalPlans;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Proposes an inner join with the distinct keys of a semi join's right input, so that this input
/// can come first in the join order.
///
/// ```
/// SemiJoin[a.x = b.x](a, b)  =>  Project[a.*](Join[a.x = b.x](a, Group[x](b)))
/// ```

public final class SemiJoinToInnerJoin {
  private SemiJoinToInnerJoin() {}

  /// Returns the rows whose keys match; null if the rule does not match. If the semi join has other
  /// conjuncts too, it must still follow.
  public static @Nullable BoundQuery apply(BoundQuery left, SubqueryToSemiJoin semi) {
    int width = left.columns().size();
    SubqueryToSemiJoin distinct = semi.kind() == JoinKind.SEMI ? semi.onDistinctKeys(width) : null;
    if (distinct == null
        || !(semi.hasOnlyKeys(width)
            || DeterminismAnalyzer.isDeterministicUnderAnyPlan(semi.rows()))) {
      return null;
    }
    // Another join order would compute the key for rows that the left input excludes.
    if (Lists.any(JoinKey.among(semi.on(), width), key -> !Comparisons.isColumn(key.left()))) {
      return null;
    }
    return LogicalPlans.select(
        Join.of(Kind.INNER, left, distinct.rows(), Conjuncts.all(distinct.on()), false),
        IntStream.range(0, width));
  }
}
