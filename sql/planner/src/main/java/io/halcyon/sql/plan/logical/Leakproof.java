package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Says which conditions may be evaluated behind a {@link BoundQuery.Barrier}: those that can tell
/// nothing of the rows which it hides. An error may quote a value, and that it occurs at all says
/// something (PostgreSQL's manual, section 41.5).
///
/// @param folding makes constants of what is known to be such
public record Leakproof(UnaryOperator<BoundExpression> folding) {

  /// Returns a condition as it may be evaluated behind a barrier, at any point; null if it may not.
  public @Nullable BoundExpression within(BoundQuery.Barrier barrier, BoundExpression condition) {
    if (!Conjuncts.movable(condition)) {
      return null;
    }
    if (tellsNothing(condition)) {
      return condition;
    }
    // So rows are still locked, and sent by shards, only if they meet it.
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

  /// A condition is checked after the barrier's own, or when all that needs no row has been
  /// computed; so it may compare with what can fail.
  private boolean tellsNothing(BoundExpression condition) {
    return new TotalityAnalyzer(folding)
        .neverFails(condition, operand -> Conjuncts.columns(operand).isEmpty());
  }
}
