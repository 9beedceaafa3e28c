package io.halcyon.sql.table;

import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.DoubleVector;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Some columns of a batch of entries, decoded. Any {@link FragmentRun} that reads entries in the
/// same way can take them in place of the entries. Immutable.
public final class EntryColumns {
  /// Of this object, and of a vector besides its values: mostly the bitmap of NULLs.
  private static final int OVERHEAD_BYTES = 192;

  private final byte[] layout;
  private final int rows;
  private final @Nullable Vector[] columns;
  private final List<byte[]> passedOver;

  /// @param layout see {@link Fragment#layout}
  /// @param columns by ordinal of the table; null for those that were not read
  /// @param passedOver the keys of further rows, which have values apart
  EntryColumns(byte[] layout, int rows, @Nullable Vector[] columns, List<byte[]> passedOver) {
    this.passedOver = List.copyOf(passedOver);
    this.layout = layout;
    this.rows = rows;
    this.columns = columns;
  }

  int rows() {
    return rows;
  }

  List<byte[]> passedOver() {
    return passedOver;
  }

  @Nullable Vector column(int ordinal) {
    return columns[ordinal];
  }

  boolean hasLayout(byte[] other) {
    return Arrays.equals(layout, other);
  }

  /// Returns these columns, and those of the same entries that were read before in the same way.
  public EntryColumns with(EntryColumns earlier) {
    if (!earlier.hasLayout(layout)) {
      return this;
    }
    @Nullable Vector[] all = new @Nullable Vector[columns.length];
    Arrays.setAll(all, at -> earlier.columns[at] == null ? columns[at] : earlier.columns[at]);
    return new EntryColumns(layout, rows, all, passedOver);
  }

  /// Returns how much of the heap they take, about.
  public long bytes() {
    long bytes = OVERHEAD_BYTES + (long) Long.BYTES * columns.length;
    for (Vector column : columns) {
      bytes += column == null ? 0 : OVERHEAD_BYTES + bytes(column);
    }
    for (byte[] key : passedOver) {
      bytes += OVERHEAD_BYTES + key.length;
    }
    return bytes;
  }

  private static long bytes(Vector column) {
    return switch (column) {
      case BooleanVector(boolean[] values, _, _) -> values.length;
      case IntVector(int[] values, _, _) -> (long) Integer.BYTES * values.length;
      case LongVector(long[] values, _, _) -> (long) Long.BYTES * values.length;
      case DoubleVector(double[] values, _, _) -> (long) Double.BYTES * values.length;
      case ObjectVector(var values, _, _) -> Footprint.of(values);
    };
  }
}
