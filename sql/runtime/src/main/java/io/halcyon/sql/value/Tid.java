package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A value of `tid`: the identifier of one version of a row, which SQL shows as `ctid`
/// (docs/internals/sql-execution.md#row-identifiers).
///
/// Layout of the number, big-endian: `01 | table id (4 B) | length (4 B for 255 and more, after FF;
/// else 1 B) and bytes of each key column | digest (8 B)`. Its text splits off the last 16 bits, as
/// PostgreSQL's `(block,offset)` does. It never fits PostgreSQL's 48 bits.
public record Tid(BigInteger number) implements Comparable<Tid> {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;
  private static final int LONG_COLUMN = 255;
  private static final int OFFSET_BITS = 16;
  private static final int OFFSET_MAX = (1 << OFFSET_BITS) - 1;
  private static final int POSITION_BITS = 48;
  private static final Pattern TEXT =
      Pattern.compile("\\s*+\\((\\d{1,40000}+),\\s*+(\\d{1,5}+)\\)\\s*+");

  /// @param digest distinguishes the row from others that have had its key
  public static Tid of(int table, List<byte[]> key, long digest) {
    int bytesMax = HEAD_BYTES + Long.BYTES;
    for (byte[] column : key) {
      bytesMax += 1 + Integer.BYTES + column.length;
    }
    ByteBuffer out = ByteBuffer.allocate(bytesMax).put(FORMAT).putInt(table);
    for (byte[] column : key) {
      out.put((byte) Math.min(column.length, LONG_COLUMN));
      if (column.length >= LONG_COLUMN) {
        out.putInt(column.length);
      }
      out.put(column);
    }
    out.putLong(digest);
    return new Tid(new BigInteger(out.array(), 0, out.position()));
  }

  /// @throws SqlError 22P02 if the text is malformed; 0A000 if it is a position in PostgreSQL's
  ///   storage, because a range of these would silently select no row. `(0,0)` precedes all rows in
  ///   both systems
  public static Tid parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > OFFSET_MAX) {
      throw new SqlError(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input syntax for type tid: \"%s\"".formatted(text));
    }
    BigInteger number =
        new BigInteger(parts.group(1)).shiftLeft(OFFSET_BITS).or(new BigInteger(parts.group(2)));
    if (number.signum() > 0 && number.bitLength() <= POSITION_BITS) {
      throw SqlError.unsupported("the physical row position \"%s\"".formatted(text))
          .withHint("Use a ctid that a query has returned, or a range of the primary key.");
    }
    return new Tid(number);
  }

  /// Returns the bytes of a key column; null if there is none. A client can send any number.
  public byte @Nullable [] keyColumn(int position) {
    byte[] bytes = number.toByteArray();
    if (bytes.length < HEAD_BYTES + Long.BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES - Long.BYTES);
    for (int i = 0; in.hasRemaining(); i++) {
      int length = Byte.toUnsignedInt(in.get());
      if (length == LONG_COLUMN && in.remaining() >= Integer.BYTES) {
        length = in.getInt();
      }
      if (length < 0 || length > in.remaining()) {
        return null;
      }
      byte[] column = new byte[length];
      in.get(column);
      if (i == position) {
        return column;
      }
    }
    return null;
  }

  @Override
  public int compareTo(Tid other) {
    return number.compareTo(other.number);
  }

  @Override
  public String toString() {
    return "(" + number.shiftRight(OFFSET_BITS) + "," + (number.intValue() & OFFSET_MAX) + ")";
  }
}
