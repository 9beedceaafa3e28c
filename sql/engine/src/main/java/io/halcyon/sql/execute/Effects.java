package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.UnaryOperator;

/// Keeps functions that change something (a sequence, a lock, another session) from being called
/// for rows that nobody takes, as whole batches would. Stateless.
final class Effects {
  private Effects() {}

  /// Returns what a step makes of rows, each of which becomes one row at most. If it has effects
  /// and only the first rows are wanted, it gets no more at a time than may still be; one, if its
  /// calls may see each other, like `nextval` and `currval`.
  ///
  /// @param evaluated by the step
  /// @param rowsWanted how many rows are taken at most
  static BatchSource sparing(
      Executor executor,
      BatchSource input,
      UnaryOperator<BatchSource> step,
      List<BoundExpression> evaluated,
      long rowsWanted) {
    boolean first = rowsWanted < Long.MAX_VALUE;
    VolatileCalls calls = VolatileCalls.in(evaluated);
    boolean inTurn = executor.isRowByRow() || calls.mayInteract();

    // A user's function that fails cannot be called again for just the rows that are taken.
    boolean spares =
        calls.isEmpty() ? first && !UserCalls.in(evaluated).isEmpty() : first || inTurn;
    if (!spares) {
      return step.apply(input);
    }
    long[] wanted = {inTurn && !calls.isEmpty() ? 0 : rowsWanted};
    BatchSource rations = Sources.sliced(input, () -> Math.clamp(wanted[0], 1, Batch.ROWS));
    return Sources.mapped(
        step.apply(rations),
        rows -> {
          wanted[0] -= rows.size();
          return rows;
        });
  }
}
