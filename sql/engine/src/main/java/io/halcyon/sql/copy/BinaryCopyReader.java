package io.halcyon.sql.copy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses the format of {@link BinaryCopy} into rows, regardless of how the input is split into
/// chunks. It allocates memory only for bytes that have arrived, never for a declared length. Owned
/// by one thread.
public final class BinaryCopyReader {
  private final Supplier<byte @Nullable []> pieces;
  private final int columns;
  private ByteBuffer piece = ByteBuffer.allocate(0);
  private boolean ended;
  private int rowBytes;

  /// Reads the header.
  ///
  /// @param pieces supplies the input chunks, and null at the end
  /// @throws SqlError 22P04 if the header is missing or invalid
  public BinaryCopyReader(Supplier<byte @Nullable []> pieces, int columns) {
    this.pieces = pieces;
    this.columns = columns;
    if (!Arrays.equals(take(BinaryCopy.SIGNATURE.length), BinaryCopy.SIGNATURE)) {
      throw malformed("COPY file signature not recognized");
    }
    if (int32() >>> Short.SIZE != 0) {
      throw malformed("unrecognized critical flags in COPY file header");
    }
    var _ = take(int32());
  }

  /// Returns the fields of the next row, with null for NULL. Returns null after the last row.
  ///
  /// @throws SqlError 22P04 if the row is malformed, 54000 if it is too large
  public @Nullable List<byte @Nullable []> row() {
    rowBytes = 0;
    int count = hasMore() ? ByteBuffer.wrap(take(Short.BYTES)).getShort() : -1;
    if (count == -1) {
      if (hasMore()) {
        throw malformed("received copy data after EOF marker");
      }
      return null;
    }
    if (count != columns) {
      throw malformed("row field count is %d, expected %d".formatted(count, columns));
    }
    List<byte @Nullable []> fields = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int length = int32();
      fields.add(length == -1 ? null : take(length));
    }
    return fields;
  }

  private int int32() {
    return ByteBuffer.wrap(take(Integer.BYTES)).getInt();
  }

  private byte[] take(int length) {
    if (length < 0) {
      throw malformed("invalid field size");
    }
    CopyReader.requireRowFits((long) rowBytes + length);
    rowBytes += length;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (bytes.size() < length) {
      if (!hasMore()) {
        throw malformed("unexpected EOF in COPY data");
      }
      int part = Math.min(length - bytes.size(), piece.remaining());
      bytes.write(piece.array(), piece.position(), part);
      piece.position(piece.position() + part);
    }
    return bytes.toByteArray();
  }

  private boolean hasMore() {
    while (!ended && !piece.hasRemaining()) {
      byte[] next = pieces.get();
      if (next == null) {
        ended = true;
      } else {
        piece = ByteBuffer.wrap(next);
      }
    }
    return !ended;
  }

  private static SqlError malformed(String how) {
    return new SqlError(SqlState.BAD_COPY_FILE_FORMAT, how);
  }
}
