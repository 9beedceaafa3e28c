package io.halcyon.sql.coercion;

import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;
import org.jspecify.annotations.Nullable;

/// Coerces the fields of rows by binding and evaluating their casts and domain checks.
public final class BindingFieldCoercion implements FieldCoercion {
  @Override
  public Object applyModifier(TypeDetails.Field field, Object value) {
    return TypeModifierCoercion.coerce(
        field.type(), field.modifier(), value, SessionContext.FOR_TEXTS);
  }

  @Override
  public @Nullable Object toField(
      TypeDetails.Field field, @Nullable Object value, SessionContext session) {
    return TypeModifierCoercion.coerce(field, value, session);
  }

  @Override
  public Row toRowType(Row row, SqlType type, SessionContext session) {
    return TypeModifierCoercion.coerceRow(row, type, session);
  }
}
