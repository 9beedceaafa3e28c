package io.halcyon.sql.encoding;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Encodes ranges and multiranges as bytes that preserve their {@linkplain Ranges#compareTo order}
/// and equality. Each bound is its {@linkplain Cut#region region}, followed by its value and side
/// if it has a value. The value of a user-defined type's bound is the `bytea` of its own key, since
/// not every subtype can be decoded from that. The encoding is stored, so it must not change.
/// Stateless.
public final class RangeKeys {
  private static final KeyOrder ORDER = KeyOrder.ASC_NULLS_LAST;

  private RangeKeys() {}

  static byte[] of(SqlType type, Ranges value) {
    RangeType ranges = RangeType.of(type);
    return of(
        ranges,
        value.parts().stream()
            .flatMap(part -> Stream.of(part.lower(), part.upper()))
            .map(cut -> encoded(ranges, cut))
            .toList());
  }

  /// Returns bytes that separate the encodings of the ranges that start before a cut from those of
  /// all others.
  ///
  /// @param cut has no value, or is from {@link #read}
  public static byte[] beginningAt(SqlType type, Cut cut) {
    return of(RangeType.of(type), List.of(cut));
  }

  private static SqlType boundType(RangeType type) {
    return type.isUserDefined() ? Types.BYTEA : type.subtype();
  }

  /// Returns a cut whose value is of the {@link #boundType}.
  private static Cut encoded(RangeType type, Cut cut) {
    Object value = cut.value();
    return value == null || !type.isUserDefined()
        ? cut
        : new Cut(new Bytes(append(newKey(), type.subtype(), value).toBytes()), cut.above());
  }

  private static byte[] of(RangeType type, List<Cut> cuts) {
    KeyEncoder key = newKey();
    for (Cut cut : cuts) {
      Object value = cut.value();
      key.append(Scalar.TEXT, Integer.toString(cut.region() + 1), ORDER);
      if (value != null) {
        append(key, boundType(type), value).append(Scalar.BOOL, cut.above(), ORDER);
      }
    }
    return key.toBytes();
  }

  /// The enclosing key enforces the length limit.
  private static KeyEncoder newKey() {
    return new KeyEncoder(Integer.MAX_VALUE);
  }

  private static KeyEncoder append(KeyEncoder key, SqlType type, Object value) {
    return key.append(KeyColumns.keyType(type), KeyColumns.toKey(type, value), ORDER);
  }

  /// Decodes a value for comparisons with other decoded values. Numerics lose their scale, and the
  /// bounds of a user-defined type stay bytes.
  public static Multirange read(SqlType type, byte[] bytes) {
    SqlType bound = boundType(RangeType.of(type));
    KeyDecoder key = new KeyDecoder(bytes);
    List<Range> parts = new ArrayList<>();
    while (key.hasNext()) {
      parts.add(new Range(cut(bound, key), cut(bound, key)));
    }
    return new Multirange(parts);
  }

  private static Cut cut(SqlType bound, KeyDecoder key) {
    Object region = key.next(Scalar.TEXT, ORDER);
    if (!"1".equals(region)) {
      return "0".equals(region) ? Cut.BELOW_ALL : Cut.ABOVE_ALL;
    }
    Object value = Objects.requireNonNull(key.next(KeyColumns.keyType(bound), ORDER));
    return new Cut(KeyColumns.fromKey(value), Boolean.TRUE.equals(key.next(Scalar.BOOL, ORDER)));
  }
}
