package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// The implementation for a process without the engine. Fragments have no expressions of composite
/// types, so such a process reads only stored rows, which are already coerced.
final class StoredFieldCoercion implements FieldCoercion {
  static final FieldCoercion UNLESS_PROVIDED =
      ServiceLoader.load(FieldCoercion.class, FieldCoercion.class.getClassLoader())
          .findFirst()
          .orElseGet(StoredFieldCoercion::new);

  @Override
  public Object applyModifier(TypeDetails.Field field, Object value) {
    return value;
  }

  @Override
  public @Nullable Object toField(
      TypeDetails.Field field, @Nullable Object value, SessionContext session) {
    return value;
  }

  @Override
  public Row toRowType(Row row, SqlType type, SessionContext session) {
    throw SqlError.unsupported("converting a row at a shard");
  }
}
