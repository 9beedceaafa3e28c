package io.halcyon.sql.encoding;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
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
/// if it has a value. The encoding is stored, so it must not change. Stateless.
public final class RangeKeys {

  private static final KeyOrder ORDER = KeyOrder.ASC_NULLS_LAST;

  private RangeKeys() {}

  static byte[] of(SqlType type, Ranges value) {
    return of(
        type,
        value.parts().stream().flatMap(part -> Stream.of(part.lower(), part.upper())).toList());
  }

  /// Returns bytes that separate the encodings of the ranges that start before a cut from those of
  /// all others.
  public static byte[] beginningAt(SqlType type, Cut cut) {
    return of(type, List.of(cut));
  }

  private static byte[] of(SqlType type, List<Cut> cuts) {
    SqlType subtype = RangeType.of(type).subtype();
    // The enclosing key enforces the length limit.
    KeyEncoder key = new KeyEncoder(Integer.MAX_VALUE);
    for (Cut cut : cuts) {
      Object value = cut.value();
      key.append(Scalar.TEXT, Integer.toString(cut.region() + 1), ORDER);
      if (value != null) {
        key.append(KeyColumns.keyType(subtype), KeyColumns.toKey(subtype, value), ORDER)
            .append(Scalar.BOOL, cut.above(), ORDER);
      }
    }
    return key.toBytes();
  }

  /// Decodes a value. Numerics lose their scale.
  public static Multirange read(SqlType type, byte[] bytes) {
    SqlType subtype = RangeType.of(type).subtype();
    KeyDecoder key = new KeyDecoder(bytes);
    List<Range> parts = new ArrayList<>();
    while (key.hasNext()) {
      parts.add(new Range(cut(subtype, key), cut(subtype, key)));
    }
    return new Multirange(parts);
  }

  private static Cut cut(SqlType subtype, KeyDecoder key) {
    Object region = key.next(Scalar.TEXT, ORDER);
    if (!"1".equals(region)) {
      return "0".equals(region) ? Cut.BELOW_ALL : Cut.ABOVE_ALL;
    }
    Object value = Objects.requireNonNull(key.next(KeyColumns.keyType(subtype), ORDER));
    return new Cut(KeyColumns.fromKey(value), Boolean.TRUE.equals(key.next(Scalar.BOOL, ORDER)));
  }
}
