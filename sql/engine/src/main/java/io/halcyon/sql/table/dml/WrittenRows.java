package io.halcyon.sql.table.dml;

import io.halcyon.sql.value.Batch;
import org.jspecify.annotations.Nullable;

/// The rows that were modified.
///
/// @param places their positions among the input rows; null if all input rows were modified
/// @param rows the new rows, or the old rows for a delete
public record WrittenRows(int @Nullable [] places, Batch rows) {
  /// Selects the modified rows from a batch that has one row for each input row.
  public Batch of(Batch all) {
    return places == null ? all : all.select(places, places.length);
  }

  /// Returns a modified row's position among the input rows.
  int place(int row) {
    return places == null ? row : places[row];
  }
}
