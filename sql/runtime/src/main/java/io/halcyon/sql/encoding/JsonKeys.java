package io.halcyon.sql.encoding;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.key.NumericKey;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;

/// Encodes `jsonb` values as bytes that preserve their {@linkplain Json#compareTo order} and
/// equality. The encoding is stored, so it must not change. Stateless.
final class JsonKeys {
  private static final KeyOrder ORDER = KeyOrder.ASC_NULLS_LAST;

  private JsonKeys() {}

  static byte[] of(Json value) {
    // The enclosing key enforces the length limit.
    KeyEncoder key = new KeyEncoder(Integer.MAX_VALUE);
    // An empty top-level array sorts first, so it is encoded as no bytes.
    if (!(value instanceof Json.Array(var elements) && elements.isEmpty())) {
      append(value, key);
    }
    return key.toBytes();
  }

  private static void append(Json value, KeyEncoder key) {
    switch (value) {
      case Json.Null _ -> kind("0", key);
      case Json.Text(String text) -> kind("1", key).append(Scalar.TEXT, text, ORDER);
      case Json.Numeral(Numeric number) ->
          kind("2", key).append(Scalar.NUMERIC, NumericKey.of(number.decimal()), ORDER);
      case Json.Bool(boolean truth) -> kind("3", key).append(Scalar.BOOL, truth, ORDER);
      case Json.Array(var elements) -> {
        kind("4", key).appendInt4(elements.size(), ORDER);
        for (Json element : elements) {
          append(element, key);
        }
      }
      case Json.Members(var members) -> {
        kind("5", key).appendInt4(members.size(), ORDER);
        for (var member : members.entrySet()) {
          append(member.getValue(), key.append(Scalar.TEXT, member.getKey(), ORDER));
        }
      }
    }
  }

  private static KeyEncoder kind(String rank, KeyEncoder key) {
    return key.append(Scalar.TEXT, rank, ORDER);
  }
}
