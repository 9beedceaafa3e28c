package io.halcyon.sql.encoding;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;

/// A cursor over the fields of a stored row or a patch, which needs no table descriptor; see {@link
/// RowCodec}. It starts at the first field. Not thread-safe.
final class StoredFields {
  /// The id reported after the last field.
  static final long END = Long.MAX_VALUE;

  private final ByteSource in;
  private long id;
  private int kind;
  private ByteSource payload;

  /// @throws io.halcyon.sql.error.SqlError if the value is corrupt; advancing may throw it too
  StoredFields(byte[] value) {
    in = RowCodec.opened(new ByteSource(value));
    payload = in;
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
    payload = start.slice(start.remaining() - in.remaining());
  }

  /// Returns the column id of the current field.
  long id() {
    return id;
  }

  int kind() {
    return kind;
  }

  ByteSource payload() {
    return payload.copy();
  }

  /// Writes the current field after that of column `last`, and returns its id.
  long copyTo(ByteSink out, long last) {
    out.unsigned((id - last) << 3 | kind);
    out.bytes(payload().rest());
    return id;
  }
}
