package io.halcyon.sql.encoding;

import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.BitSet;

/// Finds the columns whose missing value, the default that `ADD COLUMN` gave to the existing rows,
/// is the value of no row any more. Not thread-safe.
public final class MissingValues {
  private final BitSet unused = new BitSet();

  public MissingValues(TableDescriptor table) {
    for (ColumnDescriptor column : table.columns()) {
      if (column.missing() != null) {
        unused.set(column.id());
      }
    }
  }

  /// Takes one of the table's stored rows.
  public void add(byte[] row) {
    BitSet stored = new BitSet();
    for (StoredFields field = new StoredFields(row); field.id() != StoredFields.END; field.next()) {
      if (unused.get((int) field.id())) {
        stored.set((int) field.id());
      }
    }
    unused.and(stored);
  }

  /// Returns whether the rows so far leave a missing value unused.
  public boolean anyUnused() {
    return !unused.isEmpty();
  }

  /// Returns a version of the table without the missing values that the rows so far do not use.
  public TableDescriptor withoutUnused(TableDescriptor table) {
    TableDescriptor changed = table;
    for (ColumnDescriptor column : table.columns()) {
      if (column.missing() != null && unused.get(column.id())) {
        changed = changed.changing(column.id(), known -> known.withMissing(null));
      }
    }
    return changed;
  }
}
