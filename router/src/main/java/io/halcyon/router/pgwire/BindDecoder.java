package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionResources.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.ClientParameters;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the fields of a Bind message that follow the portal and statement names. Stateless.
final class BindDecoder {
  private BindDecoder() {}

  /// Reads the values of a statement's parameters.
  ///
  /// @throws SqlError if their number or types do not match the statement
  static @Nullable Object[] parameters(
      Message message, NamedStatement statement, SqlSession session) {
    int[] given = formats(message);
    int count = message.int16();
    if (given.length > 1 && given.length != count) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "bind message has %d parameter formats but %d parameters".formatted(given.length, count));
    }
    List<SqlType> types = statement.parameters();
    if (count != types.size()) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "bind message supplies %d parameters, but prepared statement \"%s\" requires %d"
              .formatted(count, statement.name(), types.size()));
    }
    @Nullable Object[] parameters = new @Nullable Object[count];
    for (int i = 0; i < count; i++) {
      byte[] bytes = message.value();
      int format = given.length == 0 ? 0 : given.length == 1 ? given[0] : given[i];
      parameters[i] = bytes == null ? null : parameter(types.get(i), bytes, format, session);
    }
    return parameters;
  }

  static int[] formats(Message message) {
    int[] formats = new int[message.int16()];
    for (int i = 0; i < formats.length; i++) {
      formats[i] = message.int16();
      if (formats[i] > 1) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE, "unsupported format code: " + formats[i]);
      }
    }
    return formats;
  }

  private static Object parameter(SqlType type, byte[] bytes, int format, SqlSession session) {
    Encoding encoding = session.settings().clientEncoding();
    return ClientParameters.byCurrentType(
        type,
        session,
        current ->
            format == 1
                ? BinaryFormats.read(current, bytes, encoding)
                : ClientParameters.value(current, encoding.decode(bytes), session));
  }
}
