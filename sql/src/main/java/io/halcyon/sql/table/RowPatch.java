package io.halcyon.sql.table;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// A change of some columns of a stored row that a shard makes without knowing the table
/// (docs/adr/0077). It is laid out as a row ({@link RowCodec}); each of its fields takes the place
/// of the row's, and one of kind 6 only takes that away. Stateless.
public final class RowPatch {
  private RowPatch() {}

  /// Goes through the fields of a row or patch.
  private static final class Fields {
    private static final long END = Long.MAX_VALUE;

    private final ByteSource in;
    private long id;
    private int kind;
    private byte[] payload = EntryLayout.NO_VALUE;

    Fields(byte[] value) {
      in = RowCodec.open(value);
      next();
    }

    void next() {
      if (in.remaining() == 0) {
        id = END;
        return;
      }
      long head = in.unsigned();
      long step = head >>> 3;
      if (step == 0 || id + step > Integer.MAX_VALUE) {
        throw ValueCodec.corrupted("row");
      }
      id += step;
      kind = (int) head & 7;
      ByteSource start = in.copy();
      if (kind != RowCodec.NONE) {
        RowCodec.skip(kind, in);
      }
      payload = start.slice(start.remaining() - in.remaining()).rest();
    }
  }

  /// Returns a row as a patch leaves it; null if that is larger than a value may be, or if one of
  /// them is damaged. The router then reads the row, and tells its client which it is.
  public static byte @Nullable [] apply(byte[] row, byte[] patch) {
    try {
      byte[] merged = merged(new Fields(row), new Fields(patch));
      return merged.length > StoredKey.VALUE_BYTES_MAX ? null : merged;
    } catch (SqlError damaged) {
      return null;
    }
  }

  private static byte[] merged(Fields row, Fields patch) {
    ByteSink out = new ByteSink();
    out.octet(RowCodec.FORMAT);
    long written = 0;
    while (row.id != Fields.END || patch.id != Fields.END) {
      if (row.id == patch.id) {
        row.next();
      }
      Fields first = row.id < patch.id ? row : patch;
      if (first.kind != RowCodec.NONE) {
        out.unsigned((first.id - written) << 3 | first.kind);
        out.bytes(first.payload);
        written = first.id;
      }
      first.next();
    }
    return out.toBytes();
  }
}
