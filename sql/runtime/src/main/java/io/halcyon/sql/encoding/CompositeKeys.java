package io.halcyon.sql.encoding;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;

/// Encodes composite values as bytes that preserve their order and equality: the number and the
/// value of each field that is not NULL, followed by a NULL. A row in which a field is NULL
/// continues with a higher number or with that NULL, so NULL fields sort last, and a new field
/// changes no key. The encoding is stored, so it must not change. Stateless.
final class CompositeKeys {
  private static final KeyOrder ORDER = KeyOrder.ASC_NULLS_LAST;

  private CompositeKeys() {}

  static byte[] of(SqlType type, Row row) {
    // The enclosing key enforces the length limit.
    KeyEncoder key = new KeyEncoder(Integer.MAX_VALUE);
    for (int i = 0; i < Math.min(row.values().length, type.fields().size()); i++) {
      Object value = row.values()[i];
      TypeDetails.Field field = type.fields().get(i);
      if (value != null) {
        key.appendInt4(field.number(), ORDER)
            .append(KeyColumns.keyType(field.type()), KeyColumns.toKey(field.type(), value), ORDER);
      }
    }
    return key.appendNull(ORDER).toBytes();
  }
}
