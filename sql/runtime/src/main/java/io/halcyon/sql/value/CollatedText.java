package io.halcyon.sql.value;

import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Objects;

/// Comparison and sort keys for text with a linguistic collation. Stateless.
public final class CollatedText {
  private CollatedText() {}

  static Comparator<Object> order(SqlType type) {
    Collation collation = Objects.requireNonNull(type.collation());
    Icu rules = Icu.of(collation);
    return (left, right) -> {
      String one = significant(type, (String) left);
      String other = significant(type, (String) right);
      int compared = rules.compare(one, other);
      return compared == 0 && collation.deterministic() ? Order.strings(one, other) : compared;
    };
  }

  /// Returns bytes that compare as the text does: `ICU sort key | 00`, followed by the text in
  /// UTF-8 if the collation is deterministic. Indexes store them.
  public static byte[] key(SqlType type, String value) {
    Collation collation = Objects.requireNonNull(type.collation());
    String text = significant(type, value);
    byte[] weights = Icu.of(collation).sortKey(text);
    if (!collation.deterministic()) {
      return weights;
    }
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(weights.length + bytes.length).put(weights).put(bytes).array();
  }

  private static String significant(SqlType type, String text) {
    if (type.equals(Types.BPCHAR)) {
      return Order.withoutPadding(text);
    }
    return type.equals(Types.CITEXT) ? LetterCase.lower(text) : text;
  }
}
