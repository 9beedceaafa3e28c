package io.halcyon.sql.bytes;

import io.halcyon.sql.text.scalar.NumericText;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Tid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Encodes the key columns of a {@link Tid}. Integers and times keep their order, so that `ctid`
/// follows a serial key. Stateless.
public final class TidColumns {
  private static final int UUID_BYTES = 16;

  private TidColumns() {}

  public static byte[] write(SqlType type, Object value) {
    return switch (value) {
      case Integer number ->
          ByteBuffer.allocate(Integer.BYTES).putInt(number ^ Integer.MIN_VALUE).array();
      case Long number -> ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
      case Numeric number -> number.toString().getBytes(StandardCharsets.UTF_8);
      case String text when type.equals(Types.BPCHAR) ->
          Order.withoutPadding(text).getBytes(StandardCharsets.UTF_8);
      default -> {
        ByteSink out = new ByteSink();
        ValueCodec.writeAny(type, value, out);
        yield out.toBytes();
      }
    };
  }

  /// Returns whether {@link #read} supports a type. Clients supply its input, so these are the
  /// types whose bytes are easy to validate.
  public static boolean reads(SqlType type) {
    return type.physicalType() != PhysicalType.OBJECT
        || (type.collatable() && !type.isArray())
        || type.equals(Types.UUID)
        || type.equals(Types.NUMERIC)
        || type.equals(Types.BYTEA);
  }

  /// Returns null if the bytes are not a value of the type, as those of another table may not be.
  public static @Nullable Object read(SqlType type, byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return switch (type.physicalType()) {
      case BOOLEAN -> bytes.length == 1 ? bytes[0] != 0 : null;
      case INT -> bytes.length == Integer.BYTES ? in.getInt() ^ Integer.MIN_VALUE : null;
      case LONG -> bytes.length == Long.BYTES ? in.getLong() ^ Long.MIN_VALUE : null;
      case DOUBLE ->
          bytes.length == Long.BYTES ? ValueCodec.readAny(type, new ByteSource(bytes)) : null;
      case OBJECT -> {
        if (type.equals(Types.UUID)) {
          yield bytes.length == UUID_BYTES ? ValueCodec.read(type, new ByteSource(bytes)) : null;
        }
        if (type.equals(Types.BYTEA)) {
          yield new Bytes(bytes);
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (type.equals(Types.NUMERIC)) {
          yield text.matches("-?(\\d{1,16383}+(\\.\\d{1,16383}+)?|Infinity)|NaN")
              ? NumericText.read(text)
              : null;
        }
        yield text;
      }
    };
  }
}
