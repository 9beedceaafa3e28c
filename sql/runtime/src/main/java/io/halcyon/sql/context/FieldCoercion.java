package io.halcyon.sql.context;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Fits values to the fields of composite types.
///
/// Reading a row from text needs the binder, since a field's domain has its checks as SQL, and the
/// binder reads literals, also where there is no session to ask. So the engine provides this
/// interface through {@link ServiceLoader}. Implementations are stateless.
public interface FieldCoercion {
  /// Returns the engine's, or one for stored rows if there is only the runtime.
  static FieldCoercion get() {
    return StoredFieldCoercion.UNLESS_PROVIDED;
  }

  /// Applies the length or precision of a field.
  Object applyModifier(TypeDetails.Field field, Object value);

  /// Applies the length or precision of a field, and checks its domain.
  @Nullable Object toField(TypeDetails.Field field, @Nullable Object value, SessionContext session);

  /// Converts the fields of a row to those of a type; it stays as it is if they cannot be.
  Row toRowType(Row row, SqlType type, SessionContext session);
}
