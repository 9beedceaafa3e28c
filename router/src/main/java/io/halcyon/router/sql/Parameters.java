package io.halcyon.router.sql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.ClientParameters;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters of one statement, as the client gave them.
record Parameters(List<SqlParameter> given) {
  /// @return the declared types; `unknown` where they must be inferred
  /// @throws SqlError if an OID names no type
  List<SqlType> declared(SqlSession session) {
    return given.stream().map(each -> ClientParameters.type(each.getType(), session)).toList();
  }

  /// @param types the types of the statement's parameters
  /// @return the values, in the physical representation of those types
  @Nullable Object[] values(List<SqlType> types, SqlSession session) {
    if (types.size() != given.size()) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "the statement has %d parameters, but %d were given"
              .formatted(types.size(), given.size()));
    }
    @Nullable Object[] values = new @Nullable Object[types.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = value(given.get(i), types.get(i), i + 1, session);
    }
    return values;
  }

  private static @Nullable Object value(
      SqlParameter parameter, SqlType type, int number, SqlSession session) {
    return switch (parameter.getValueCase()) {
      case TEXT -> {
        if (parameter.getText().indexOf(0) >= 0) {
          throw TextValidation.containsNul("Parameter $" + number);
        }
        yield ClientParameters.value(type, parameter.getText(), session);
      }
      case BYTES -> {
        if (!type.equals(Types.BYTEA)) {
          throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "parameter $%d is of type %s, but bytes were given"
                  .formatted(number, type.displayName()));
        }
        yield new Bytes(parameter.getBytes().toByteArray());
      }
      case VALUE_NOT_SET -> null;
    };
  }
}
