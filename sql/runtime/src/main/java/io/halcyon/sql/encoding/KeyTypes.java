package io.halcyon.sql.encoding;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;

/// Checks which types key columns may have. Stateless.
public final class KeyTypes {
  private KeyTypes() {}

  /// @throws SqlError if values of a type cannot be in a key
  public static void require(SqlType type) {
    SqlType single = type.isArray() ? Types.elementOf(type) : type;
    if (single.equals(Types.POINT) || single.equals(Types.XML)) {
      throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "data type %s has no default operator class for access method \"btree\""
                  .formatted(type))
          .withHint(
              "You must specify an operator class for the index or define a default operator"
                  + " class for the data type.");
    }
    var _ = KeyColumns.keyType(type);
  }
}
