package io.halcyon.sql.catalog;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.type.SqlType;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/// `FOR VALUES`: the keys that a partition accepts. Only the fields of its parent's strategy are
/// set, and none for a default partition.
///
/// A datum is `NULL`, `MINVALUE`, `MAXVALUE` or the value's {@link ValueCodec} bytes in
/// hexadecimal. It therefore depends on no session setting, and survives the renaming of an enum
/// label.
public record PartitionBound(
    List<String> values, List<String> from, List<String> to, int modulus, int remainder) {
  public static final PartitionBound DEFAULT = ofList(List.of());

  public PartitionBound {
    values = List.copyOf(values);
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  /// The datums that are not values.
  public enum Special {
    NULL,
    MINVALUE,
    MAXVALUE
  }

  public static PartitionBound ofList(List<String> values) {
    return new PartitionBound(values, List.of(), List.of(), 0, 0);
  }

  public static PartitionBound ofRange(List<String> from, List<String> to) {
    return new PartitionBound(List.of(), from, to, 0, 0);
  }

  public static PartitionBound ofHash(int modulus, int remainder) {
    return new PartitionBound(List.of(), List.of(), List.of(), modulus, remainder);
  }

  /// @param value of the type, or a {@link Special}
  public static String encode(SqlType type, Object value) {
    if (value instanceof Special special) {
      return special.name();
    }
    ByteSink bytes = new ByteSink();
    ValueCodec.writeAny(type, value, bytes);
    return HexFormat.of().formatHex(bytes.toBytes());
  }

  /// Returns a value of the type, or a {@link Special}.
  public static Object decode(SqlType type, String datum) {
    return !datum.isEmpty() && Character.isUpperCase(datum.charAt(0))
        ? Special.valueOf(datum)
        : ValueCodec.readAny(type, new ByteSource(HexFormat.of().parseHex(datum)));
  }

  /// Decodes one end of a range.
  public static List<Object> decode(List<SqlType> types, List<String> datums) {
    return IntStream.range(0, datums.size())
        .mapToObj(i -> decode(types.get(i), datums.get(i)))
        .toList();
  }
}
