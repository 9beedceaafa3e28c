package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Reduces an outer join to an inner or one-sided join if a filter rejects its NULL-extended rows.
///
/// ```
/// Filter[b.y > 1](LeftJoin(a, b))  =>  Filter[b.y > 1](Join(a, b))
/// ```

final class SimplifyOuterJoin implements Rule {
  @Override
  public RuleName name() {
    return RuleName.SIMPLIFY_OUTER_JOIN;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {

    if (!(node instanceof Filter(Join join, var condition))) {
      return null;
    }
    Kind kind = kind(join, Lists.filter(Conjuncts.of(condition), Conjuncts::movable));
    return kind == join.kind()
        ? null
        : new Filter(
            new Join(
                kind, join.left(), join.right(), join.condition(), join.lateral(), join.columns()),
            condition);
  }

  /// Returns the join kind that suffices under the given predicates. Unmatched rows need not be
  /// preserved if the predicates reject them (Galindo-Legaria and Rosenthal, *Outerjoin
  /// Simplification and Reordering for Query Optimization*, 1997, section 2.1).
  private static Kind kind(BoundQuery.Join join, List<BoundExpression> conditions) {
    if (join.kind() == Kind.INNER || (join.lateral() && join.kind() != Kind.LEFT)) {
      return join.kind();
    }
    int leftWidth = join.left().columns().size();
    boolean keepsLeft =
        join.kind() != Kind.RIGHT
            && conditions.stream().noneMatch(each -> rejects(each, column -> column >= leftWidth));
    boolean keepsRight =
        join.kind() != Kind.LEFT
            && conditions.stream().noneMatch(each -> rejects(each, column -> column < leftWidth));
    if (keepsLeft) {
      return keepsRight ? Kind.FULL : Kind.LEFT;
    }
    return keepsRight ? Kind.RIGHT : Kind.INNER;
  }

  /// Returns whether a predicate cannot be true when the `absent` columns are NULL.
  private static boolean rejects(BoundExpression condition, IntPredicate absent) {
    return switch (condition) {
      case BoundExpression.And(_, var operands) ->
          operands.stream().anyMatch(each -> rejects(each, absent));
      case BoundExpression.Or(_, var operands) ->
          operands.stream().allMatch(each -> rejects(each, absent));
      case BoundExpression.IsNull(_, var operand, boolean negated) ->
          negated && isNull(operand, absent);
      case BoundExpression.QuantifiedArray in ->
          !in.all() && in.function().strict() && isNull(in.left(), absent);
      default -> isNull(condition, absent);
    };
  }

  /// Returns whether a value is always NULL when the `absent` columns are NULL.
  static boolean isNull(BoundExpression value, IntPredicate absent) {
    return switch (value) {
      case BoundExpression.Column column -> column.levelsUp() == 0 && absent.test(column.index());
      case BoundExpression.Relabel relabel -> isNull(relabel.operand(), absent);
      case BoundExpression.TextConversion cast -> isNull(cast.operand(), absent);
      case BoundExpression.Not not -> isNull(not.operand(), absent);
      case BoundExpression.Call call ->
          call.function().strict()
              && call.arguments().stream().anyMatch(each -> isNull(each, absent));
      default -> false;
    };
  }
}
