package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.coercion.TypeModifierCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Decodes parameters as clients send them: types as OIDs, values as text. Stateless.
public final class ClientParameters {
  private ClientParameters() {}

  /// Returns the type of an OID: `unknown` for 0, and the base type for a domain.
  ///
  /// @throws SqlError 42704 if there is no such type
  public static SqlType type(int oid, SqlSession session) {
    SqlType builtIn = oid == 0 ? Types.UNKNOWN : Types.find(oid);
    return builtIn == null ? session.executor().lookUp(context -> own(oid, context)) : builtIn;
  }

  /// Returns the OIDs that describe parameters. A user-defined type that the client declared keeps
  /// its OID, although a domain is read as its base type, because drivers reject any other OID.
  public static List<Integer> described(List<Integer> declared, List<SqlType> resolved) {
    List<Integer> oids = new ArrayList<>();
    for (SqlType type : resolved) {
      int asked = oids.size() < declared.size() ? declared.get(oids.size()) : 0;
      boolean ofUser = asked != 0 && Types.find(asked) == null;
      int found = type.equals(Types.UNKNOWN) ? 0 : type.oid();
      oids.add(ofUser ? asked : found);
    }
    return List.copyOf(oids);
  }

  private static SqlType own(int oid, SessionContext context) {
    SqlType type = context.services().nameLookup().findType(oid);
    if (type == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "type with OID %s does not exist".formatted(Integer.toUnsignedString(oid)));
    }
    return type.declaredAs(null);
  }

  /// Parses a value from text. An object name, as in `nextval($1)`, is resolved now.
  ///
  /// @throws SqlError if the text is not a valid value
  public static Object value(SqlType type, String text, SqlSession session) {
    if (!Types.namesObjects(type.isArray() ? Types.elementOf(type) : type)) {
      return session.executor().parse(type, text);
    }
    return session.resolve(type, text);
  }

  /// Reads a value for a statement that may have been prepared before its type was altered.
  public static Object byCurrentType(
      SqlType type, SqlSession session, Function<SqlType, Object> reader) {
    return type.isAlterable()
        ? session
            .executor()
            .lookUp(context -> {
              SqlType current = own(type.oid(), context);
              Object value = reader.apply(current);
              TypeModifierCoercion.requireFields(current, value, context);
              return value;
            })
        : reader.apply(type);
  }
}
