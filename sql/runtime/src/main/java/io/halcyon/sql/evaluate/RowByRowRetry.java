package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The results of a failed batch up to the row that fails. A `LIMIT`, an `EXISTS` or a cursor may
/// need no more than these, so an operator returns them and raises the error when it is asked
/// again.
///
/// @param results of the rows before the one that fails; none is empty
/// @param error null if no row fails by itself
public record RowByRowRetry(List<Batch> results, @Nullable SqlError error) {
  /// Returns whether expressions that have raised an error can be evaluated again unnoticed.
  public static boolean isPossible(SqlError error, List<BoundExpression> evaluated) {
    return error.isOfValue()
        && UserCalls.in(evaluated).isEmpty()
        && VolatileCalls.in(evaluated).areUnobservable();
  }

  /// Repeats a step for one row at a time.
  ///
  /// @param error what the step has raised for all rows
  /// @param evaluated by the step
  /// @throws SqlError if there are no results before the error, or the step cannot be repeated
  public static RowByRowRetry of(
      Batch rows, UnaryOperator<Batch> step, SqlError error, List<BoundExpression> evaluated) {
    if (rows.size() == 1 || !isPossible(error, evaluated)) {
      throw error;
    }
    List<Batch> results = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      try {
        Batch result = step.apply(rows.select(new int[] {row}, 1));
        if (result.size() > 0) {
          results.add(result);
        }
      } catch (SqlError e) {
        if (results.isEmpty() || !e.isOfValue()) {
          throw e;
        }
        return new RowByRowRetry(results, e);
      }
    }
    return new RowByRowRetry(results, null);
  }

  /// Returns the results as one batch.
  public Batch rows(List<BoundQuery.OutputColumn> columns) {
    return results.isEmpty() ? Batches.nulls(columns, 0) : Batches.concat(results, columns);
  }
}
