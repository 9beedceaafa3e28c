package io.halcyon.sql.text;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.stream.Stream;

/// Ranges in PostgreSQL's binary format: `flags | finite bounds, each length-prefixed`. A
/// multirange is `count | ranges, each length-prefixed`. Stateless.
final class BinaryRanges {

  private static final int EMPTY = 0x01;
  private static final int INCLUDES_LOWER = 0x02;
  private static final int INCLUDES_UPPER = 0x04;
  private static final int NO_LOWER = 0x08;
  private static final int NO_UPPER = 0x10;

  private BinaryRanges() {}

  static byte[] write(RangeType type, Ranges value, Encoding encoding) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    switch (value) {
      case Multirange(var parts) -> {
        BinaryFormats.writeInt(parts.size(), out);
        parts.forEach(part -> BinaryFormats.writePart(type.range(), part, encoding, out));
      }
      case Range range -> {
        out.write(range.isEmpty() ? EMPTY : flags(range));
        Stream.of(range.lower().value(), range.upper().value())
            .filter(Objects::nonNull)
            .forEach(bound -> BinaryFormats.writePart(type.subtype(), bound, encoding, out));
      }
    }
    return out.toByteArray();
  }

  private static int flags(Range range) {
    return (range.includesLower() ? INCLUDES_LOWER : 0)
        | (range.includesUpper() ? INCLUDES_UPPER : 0)
        | (range.lower().value() == null ? NO_LOWER : 0)
        | (range.upper().value() == null ? NO_UPPER : 0);
  }

  static Range readRange(RangeType type, ByteBuffer in, Encoding encoding) {
    int flags = in.get();
    if ((flags & EMPTY) != 0) {
      return Range.EMPTY;
    }
    Object lower = (flags & NO_LOWER) != 0 ? null : part(type.subtype(), in, encoding);
    Object upper = (flags & NO_UPPER) != 0 ? null : part(type.subtype(), in, encoding);
    return RangeBounds.range(
        type,
        Cut.lower(lower, (flags & INCLUDES_LOWER) != 0),
        Cut.upper(upper, (flags & INCLUDES_UPPER) != 0));
  }

  static Multirange readMultirange(RangeType type, ByteBuffer in, Encoding encoding) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw BinaryFormats.malformed();
    }
    ValueLimit.requireParts(count);
    return Multirange.of(
        Stream.generate(() -> (Range) part(type.range(), in, encoding)).limit(count).toList());
  }

  private static Object part(SqlType type, ByteBuffer in, Encoding encoding) {
    Object part = BinaryFormats.readPart(type, in, encoding);
    if (part == null) {
      throw BinaryFormats.malformed();
    }
    return part;
  }
}
