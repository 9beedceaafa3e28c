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

/// The results of a failed batch up to the failing row. A `LIMIT`, an `EXISTS` or a cursor may need
/// no more than these. An operator therefore returns them, and raises the error on the next call.
///
/// @param results the non-empty results of the rows before the failing one
/// @param error null if no row fails individually
public record RowByRowRetry(List<Batch> results, @Nullable SqlError error) {
  /// Returns whether expressions that raised an error can be re-evaluated without visible side
  /// effects.
  public static boolean isPossible(SqlError error, List<BoundExpression> evaluated) {
    return error.isOfValue()
        && UserCalls.in(evaluated).isEmpty()
        && VolatileCalls.in(evaluated).areUnobservable();
  }

  /// Repeats a step one row at a time.
  ///
  /// @param error the error that the step raised for the whole batch
  /// @param evaluated the expressions that the step evaluates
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
