package io.halcyon.sql.table;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Identifies the values that an update leaves as they are. Their domains are not checked again: a
/// check's function may now reject them, and would run as a role that did not ask for it.
///
/// @param before the earlier version of each row
/// @param assigned the ordinals of the columns that are assigned or computed again
public record KeptValues(Batch before, Set<Integer> assigned) {
  /// Returns the rows with a new value in a column. A trigger may have changed any column.
  Batch withNewValue(TableDescriptor table, Batch rows, int ordinal) {
    if (assigned.contains(ordinal)) {
      return rows;
    }
    List<Integer> column = List.of(ordinal);
    int[] changed =
        IntStream.range(0, rows.size())
            .filter(row -> TableLayout.hasChanged(table, before, rows, row, column))
            .toArray();
    return rows.select(changed, changed.length);
  }
}
