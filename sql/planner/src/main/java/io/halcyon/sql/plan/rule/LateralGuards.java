package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.plan.logical.Conjuncts;
import java.util.BitSet;
import java.util.List;

/// Finds the predicates that decide for which rows a lateral item runs. The item may fail or write,
/// so such a predicate is pushed below it even if it is volatile, correlated or costly. Stateless.
final class LateralGuards {
  private LateralGuards() {}

  /// Returns whether a predicate over some columns of a node reads only the left input of a lateral
  /// join within it, and can be pushed there.
  static boolean isGuard(BitSet columns, BoundQuery node) {
    return !columns.isEmpty()
        && switch (node) {
          case Filter filter -> isGuard(columns, filter.input());
          case Project project -> {
            List<BoundExpression> read =
                columns.stream().mapToObj(project.expressions()::get).toList();
            yield read.stream().allMatch(Conjuncts::movable)
                && isGuard(Conjuncts.columns(read), project.input());
          }
          case Join join -> isGuardInJoin(columns, join);
          default -> false;
        };
  }

  private static boolean isGuardInJoin(BitSet columns, Join join) {
    int leftWidth = join.left().columns().size();
    if (columns.length() <= leftWidth) {
      return (join.kind() == Kind.INNER || join.kind() == Kind.LEFT)
          && (join.lateral() || isGuard(columns, join.left()));
    }
    return (join.kind() == Kind.INNER || join.kind() == Kind.RIGHT)
        && !join.lateral()
        && columns.nextSetBit(0) >= leftWidth
        && isGuard(columns.get(leftWidth, columns.length()), join.right());
  }
}
