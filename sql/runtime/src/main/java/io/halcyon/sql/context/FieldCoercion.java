package io.halcyon.sql.context;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/// Coerces values to the field types of composite types.
///
/// Parsing a row from text needs the binder, because a field's domain stores its checks as SQL. The
/// binder in turn parses literals, even where there is no session. The engine therefore provides
/// this interface through {@link ServiceLoader}. Implementations are stateless.
public interface FieldCoercion {
  /// Returns the engine's implementation, or one for stored rows in a process without the engine.
  static FieldCoercion get() {
    return StoredFieldCoercion.UNLESS_PROVIDED;
  }

  /// Applies the length or precision of a field.
  Object applyModifier(TypeDetails.Field field, Object value);

  /// Applies the length or precision of a field, and checks its domain.
  @Nullable Object toField(TypeDetails.Field field, @Nullable Object value, SessionContext session);

  /// Checks a value against the domain of its type, if there is one.
  default void requireDomain(SqlType type, @Nullable Object value, SessionContext session) {
    var _ = toField(new TypeDetails.Field("", type), value, session);
  }

  /// Converts the fields of a row to those of a type. Returns the row unchanged if they cannot be
  /// converted.
  Row toRowType(Row row, SqlType type, SessionContext session);
}
