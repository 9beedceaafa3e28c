package io.halcyon.sql.encoding;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Some columns of a batch of entries, decoded. Any `FragmentRun` that reads entries in the same
/// way can take them in place of the entries. Immutable.
public final class EntryColumns {
  /// Of this object, and of a vector besides its values: mostly the bitmap of NULLs.
  private static final int OVERHEAD_BYTES = 192;

  private final byte[] layout;
  private final int rows;
  private final @Nullable PackedColumn[] columns;
  private final List<byte[]> passedOver;

  /// @param layout see `Fragment.layout`
  /// @param columns by ordinal of the table; null for those that were not read
  /// @param passedOver the keys of further rows, which have values apart
  public EntryColumns(
      byte[] layout, int rows, @Nullable PackedColumn[] columns, List<byte[]> passedOver) {
    this.passedOver = List.copyOf(passedOver);
    this.layout = layout;
    this.rows = rows;
    this.columns = columns;
  }

  public int rows() {
    return rows;
  }

  public List<byte[]> passedOver() {
    return passedOver;
  }

  public @Nullable PackedColumn column(int ordinal) {
    return columns[ordinal];
  }

  public boolean hasLayout(byte[] other) {
    return Arrays.equals(layout, other);
  }

  /// Returns these columns, and those of the same entries that were read before in the same way.
  public EntryColumns with(EntryColumns earlier) {
    if (!earlier.hasLayout(layout)) {
      return this;
    }
    @Nullable PackedColumn[] all = new @Nullable PackedColumn[columns.length];
    Arrays.setAll(all, at -> earlier.columns[at] == null ? columns[at] : earlier.columns[at]);
    return new EntryColumns(layout, rows, all, passedOver);
  }

  /// Returns how much of the heap they take, about.
  public long bytes() {
    long bytes = OVERHEAD_BYTES + (long) Long.BYTES * columns.length;
    for (PackedColumn column : columns) {
      bytes += column == null ? 0 : OVERHEAD_BYTES + column.bytes();
    }
    for (byte[] key : passedOver) {
      bytes += OVERHEAD_BYTES + key.length;
    }
    return bytes;
  }
}
