package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.CorrelationRewriter;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the query that an aggregate belongs to: the nearest one whose columns or aggregates its
/// arguments use (PostgreSQL's manual, 4.2.7).
final class AggregateLevels {
  private @Nullable Use column;
  private @Nullable Use aggregate;

  /// The first reference to the nearest query.
  private record Use(int levelsUp, BoundExpression expression) {}

  private AggregateLevels(List<BoundExpression> arguments) {
    arguments.forEach(this::visit);
  }

  /// Returns how many levels up the aggregate's query is.
  ///
  /// @param perRow the arguments, sort keys and filter
  /// @param direct the direct arguments of an ordered-set aggregate, which do not affect the level
  /// @throws SqlError 42803 if an argument contains an aggregate of the same query, or a direct
  ///   argument references a more deeply nested query
  static int of(List<BoundExpression> perRow, List<BoundExpression> direct) {
    AggregateLevels used = new AggregateLevels(perRow);
    int levelsUp = used.column == null ? 0 : used.column.levelsUp();
    if (used.aggregate != null && (used.column == null || used.aggregate.levelsUp() <= levelsUp)) {
      throw nested(used.aggregate);
    }
    AggregateLevels directly = new AggregateLevels(direct);
    if (directly.column != null && directly.column.levelsUp() < levelsUp) {
      throw new SqlError(
          SqlState.GROUPING_ERROR,
          "outer-level aggregate cannot contain a lower-level variable in its direct arguments",
          directly.column.expression().at());
    }
    if (directly.aggregate != null && directly.aggregate.levelsUp() <= levelsUp) {
      throw nested(directly.aggregate);
    }
    return levelsUp;
  }

  private static SqlError nested(Use inner) {
    return new SqlError(
        SqlState.GROUPING_ERROR,
        "aggregate function calls cannot be nested",
        inner.expression().at());
  }

  private void visit(BoundExpression expression) {
    switch (expression) {
      case BoundExpression.Aggregate _, BoundExpression.GroupingCall _ ->
          aggregate = nearer(aggregate, 0, expression);
      case BoundExpression.Subquery subquery -> {
        var _ =
            CorrelationRewriter.rewrite(
                subquery,
                (inner, depth) -> {
                  note(inner, depth);
                  return null;
                });
      }
      default -> {
        note(expression, 0);
        BoundTrees.children(expression).forEach(this::visit);
      }
    }
  }

  /// @param depth the subquery nesting depth of the expression within the arguments
  private void note(BoundExpression expression, int depth) {
    if (expression instanceof BoundExpression.Column reference) {
      column = nearer(column, reference.levelsUp() - depth, reference);
    } else if (expression instanceof BoundExpression.OuterAggregate outer) {
      aggregate = nearer(aggregate, outer.levelsUp() - depth, outer);
    }
  }

  private static @Nullable Use nearer(@Nullable Use known, int levelsUp, BoundExpression found) {
    return levelsUp >= 0 && (known == null || levelsUp < known.levelsUp())
        ? new Use(levelsUp, found)
        : known;
  }
}
