package io.halcyon.sql.execute.join;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.physical.Alternatives;
import io.halcyon.sql.plan.physical.Band;
import io.halcyon.sql.plan.physical.JoinSearch;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.function.IntFunction;

/// Runs the {@link JoinSearch} of a join without keys. The join still checks its condition on each
/// candidate. Stateless.
public final class JoinCandidateSearch {
  private JoinCandidateSearch() {}

  /// Indexes rows of the right input.
  static Search build(JoinSearch search, Batch right, EvaluationContext context) {
    return switch (search) {
      case Band band -> new BandSearch(band, right, context);
      case Alternatives alternatives -> new MultiHashSearch(alternatives, right, context);
    };
  }

  /// Finds candidates. Owned by one thread.
  interface Search {
    /// Returns a function from a left row's position to its candidates.
    IntFunction<Candidates> of(Batch left);
  }

  /// Distinct row numbers of the right input: the elements of `rows` from `start` up to `end`.
  record Candidates(int[] rows, int start, int end) {}

  /// Evaluates an expression over a batch.
  public static Vector evaluate(BoundExpression expression, Batch rows, EvaluationContext context) {
    return CompiledExpression.folded(expression, rows.columns().size(), context)
        .evaluate(rows, context);
  }
}
