package io.halcyon.sql.encoding;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Some decoded columns of a batch of entries. Any `FragmentRun` with the same layout can use them
/// instead of decoding the entries. Immutable.
public final class EntryColumns {
  /// The overhead of this object, and of each vector beyond its values: mostly the NULL bitmap.
  private static final int OVERHEAD_BYTES = 192;

  private final byte[] layout;
  private final int rows;
  private final @Nullable PackedColumn[] columns;
  private final List<byte[]> skippedKeys;

  /// @param layout see `Fragment.layout`
  /// @param columns by table ordinal; null for those that were not read
  /// @param skippedKeys the keys of the rows that were skipped because they have out-of-line values
  public EntryColumns(
      byte[] layout, int rows, @Nullable PackedColumn[] columns, List<byte[]> skippedKeys) {
    this.skippedKeys = List.copyOf(skippedKeys);
    this.layout = layout;
    this.rows = rows;
    this.columns = columns;
  }

  public int rows() {
    return rows;
  }

  public List<byte[]> skippedKeys() {
    return skippedKeys;
  }

  public @Nullable PackedColumn column(int ordinal) {
    return columns[ordinal];
  }

  public boolean hasLayout(byte[] other) {
    return Arrays.equals(layout, other);
  }

  /// Merges these columns with those decoded earlier from the same entries, if the layouts match.
  public EntryColumns with(EntryColumns earlier) {
    if (!earlier.hasLayout(layout)) {
      return this;
    }
    @Nullable PackedColumn[] all = new @Nullable PackedColumn[columns.length];
    Arrays.setAll(all, at -> earlier.columns[at] == null ? columns[at] : earlier.columns[at]);
    return new EntryColumns(layout, rows, all, skippedKeys);
  }

  /// Returns the approximate heap size.
  public long bytes() {
    long bytes = OVERHEAD_BYTES + (long) Long.BYTES * columns.length;
    for (PackedColumn column : columns) {
      bytes += column == null ? 0 : OVERHEAD_BYTES + column.bytes();
    }
    for (byte[] key : skippedKeys) {
      bytes += OVERHEAD_BYTES + key.length;
    }
    return bytes;
  }
}
