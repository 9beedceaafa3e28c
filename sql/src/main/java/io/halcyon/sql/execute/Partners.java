package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// What tells which rows of the right of a join can be partners of a row of the left, where no
/// equality does; else every pair would be tried. The join's conditions are still checked on each.
sealed interface Partners permits Alternatives, Band {
  /// Returns null if no condition of a join tells.
  static @Nullable Partners of(List<BoundExpression> on, int leftWidth, EvaluationContext context) {
    Partners named = Alternatives.of(on, leftWidth);
    return named == null ? Band.of(on, leftWidth, context) : named;
  }

  /// Returns what such a join is called in plans.
  String method();

  /// Returns about how many bytes a search takes for each row of the right.
  int entryBytes();

  /// Returns conditions over the right that the partners of all of some rows of the left meet.
  List<BoundExpression> around(Batch lefts, EvaluationContext context);

  /// Takes in rows of the right.
  Search among(Batch right, EvaluationContext context);

  /// Finds candidates. Owned by one thread.
  interface Search {
    /// Returns what gives those of a row, by its number.
    IntFunction<Candidates> of(Batch left);
  }

  /// Numbers of rows of the right, each once: those in `rows` from `start` up to `end`.
  record Candidates(int[] rows, int start, int end) {}

  /// Returns an expression's values over rows.
  static Vector values(BoundExpression expression, Batch rows, EvaluationContext context) {
    return CompiledExpression.folded(expression, rows.columns().size(), context)
        .evaluate(rows, context);
  }
}
