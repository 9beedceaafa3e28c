package io.halcyon.sql.engine.dml;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Finds the row of a batch that caused an error. Rows are checked a batch at a time, so after a
/// failure the checks without side effects are repeated for each row.
///
/// @param checks checks one row; must not write
record FailingRow(Consumer<Batch> checks) {
  /// Returns the error with its row's location as context; unchanged if no single row caused it.
  SqlError locate(SqlError error, Batch rows, IntFunction<String> places) {
    if (rows.size() == 1 || error.row() >= 0) {
      return error.withContext(places.apply(rows.size() == 1 ? 0 : error.row()));
    }
    for (int row = 0; error.isOfValue() && row < rows.size(); row++) {
      if (failsAlike(rows.between(row, row + 1), error)) {
        return error.withContext(places.apply(row));
      }
    }
    return error;
  }

  private boolean failsAlike(Batch row, SqlError error) {
    try {
      checks.accept(row);
      return false;
    } catch (SqlError own) {
      return own.message().equals(error.message()) && Objects.equals(own.detail(), error.detail());
    }
  }
}
