package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.UnaryOperator;

/// Limits batch sizes so that functions with side effects (on a sequence, a lock or another
/// session) are not called for rows that are never consumed. Stateless.
final class SideEffectLimiter {
  private SideEffectLimiter() {}

  /// Applies a step that turns each input row into at most one row. If the step has side effects
  /// and only the first rows are needed, it receives no more rows at a time than may still be
  /// consumed. It receives one row at a time if its calls may observe each other, like `nextval`
  /// and `currval`.
  ///
  /// @param evaluated the expressions that the step evaluates
  /// @param rowsWanted the maximum number of rows that will be consumed
  static BatchSource apply(
      Executor executor,
      BatchSource rows,
      UnaryOperator<BatchSource> step,
      List<BoundExpression> evaluated,
      long rowsWanted) {
    BatchSource input = executor.inCallOrder(rows, evaluated);
    boolean hasLimit = rowsWanted < Long.MAX_VALUE;
    VolatileCalls calls = VolatileCalls.in(evaluated);
    boolean oneAtATime = executor.isRowByRow() || calls.mayInteract();

    // If a user-defined function fails, it cannot be called again for only the rows that are
    // consumed.
    boolean limits =
        calls.isEmpty() ? hasLimit && !UserCalls.in(evaluated).isEmpty() : hasLimit || oneAtATime;
    if (!limits) {
      return step.apply(input);
    }
    long[] wanted = {oneAtATime && !calls.isEmpty() ? 0 : rowsWanted};
    BatchSource limitedInput =
        BatchSources.sliced(input, () -> Math.clamp(wanted[0], 1, Batch.ROWS));
    return BatchSources.mapped(
        step.apply(limitedInput),
        batch -> {
          wanted[0] -= batch.size();
          return batch;
        });
  }
}
