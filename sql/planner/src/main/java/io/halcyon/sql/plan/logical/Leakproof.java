package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Decides which predicates may be pushed below a {@link BoundQuery.Barrier}: those that cannot
/// leak anything about the rows that it hides. An error message may quote a value, and even the
/// occurrence of an error leaks information (PostgreSQL's manual, section 41.5).
///
/// @param folding folds expressions with known values into constants
public record Leakproof(UnaryOperator<BoundExpression> folding) {

  /// Returns a form of the predicate that is safe to evaluate at any point below a barrier, or null
  /// if there is none.
  public @Nullable BoundExpression within(BoundQuery.Barrier barrier, BoundExpression condition) {
    if (!Conjuncts.movable(condition)) {
      return null;
    }
    if (tellsNothing(condition)) {
      return condition;
    }
    // Guards the predicate with the barrier's own, so that shards still lock and return only the
    // rows that satisfy it.
    if (barrier.input() instanceof BoundQuery.Filter(BoundQuery.Scan _, BoundExpression shown)
        && Conjuncts.movable(shown)) {
      return new BoundExpression.Case(
          condition.at(),
          Types.BOOL,
          -1,
          null,
          0,
          List.of(new BoundExpression.When(shown, condition)),
          new BoundExpression.Constant(condition.at(), Types.BOOL, -1, false));
    }
    return null;
  }

  /// A predicate is checked after the barrier's own, or after its row-independent operands have
  /// been computed. It may therefore compare with a row-independent operand that can fail.
  private boolean tellsNothing(BoundExpression condition) {
    return new TotalityAnalyzer(folding)
        .neverFails(condition, operand -> Conjuncts.columns(operand).isEmpty());
  }
}
