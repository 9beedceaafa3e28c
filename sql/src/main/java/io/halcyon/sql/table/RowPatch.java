package io.halcyon.sql.table;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// A change of some columns of a stored row that a shard makes without knowing the table
/// (docs/internals/two-phase-commit.md#blind-writes). It is laid out as a row ({@link RowCodec});
/// each of its fields takes the place of the row's, and one of kind 6 only takes that away.
/// Stateless.
public final class RowPatch {
  private RowPatch() {}

  /// Returns a row as a patch leaves it; null if that is larger than a value may be, if the row has
  /// values apart, or if one of them is damaged. The router then reads the row, and does what has
  /// to be done.
  public static byte @Nullable [] apply(byte[] row, byte[] patch) {
    if (!isWhole(row)) {
      return null;
    }
    try {
      byte[] merged = merged(new StoredFields(row), new StoredFields(patch));
      return merged.length > StoredKey.VALUE_BYTES_MAX ? null : merged;
    } catch (SqlError damaged) {
      return null;
    }
  }

  /// Returns whether a row has no {@linkplain ValuesApart values apart}, which would be left
  /// behind.
  public static boolean isWhole(byte[] row) {
    return !ValuesApart.any(row);
  }

  private static byte[] merged(StoredFields row, StoredFields patch) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    long written = 0;
    while (row.id() != StoredFields.END || patch.id() != StoredFields.END) {
      if (row.id() == patch.id()) {
        row.next();
      }
      StoredFields first = row.id() < patch.id() ? row : patch;
      if (first.kind() != RowCodec.NONE) {
        written = first.copyTo(out, written);
      }
      first.next();
    }
    return out.toBytes();
  }
}
