package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.plan.logical.LogicalPlans;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Proposes a left join for a right join, so that the preserved rows can look up their matches.
///
/// ```
/// RightJoin(a, b)  =>  Project[a.*, b.*](LeftJoin(b, a))
/// ```

public final class CommuteRightJoin {
  private CommuteRightJoin() {}

  /// Returns null if the rule does not match.
  public static @Nullable BoundQuery apply(Join join) {
    BoundExpression on = join.condition();
    if (join.kind() != Kind.RIGHT || join.lateral()) {
      return null;
    }
    int leftWidth = join.left().columns().size();
    int rightWidth = join.right().columns().size();
    IntUnaryOperator place = index -> index < leftWidth ? index + rightWidth : index - leftWidth;
    Join commuted =
        Join.of(
            Kind.LEFT,
            /* left= */ join.right(),
            /* right= */ join.left(),
            on == null ? null : BoundTrees.remap(on, place),
            false);
    return LogicalPlans.select(commuted, IntStream.range(0, leftWidth + rightWidth).map(place));
  }
}
