package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.deparse.CatalogNames;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// How a client wants its values.
///
/// @param session supplies the settings of text output, such as the time zone
public record ValueFormat(SessionContext session, Encoding encoding, boolean binary) {
  /// Returns the format for a type. The names of objects come from the catalog at the stream's
  /// position, not from the session's.
  ValueFormat of(SqlType type, CatalogSnapshot catalog) {
    return Types.containsObjectNames(type)
        ? new ValueFormat(CatalogNames.of(catalog, session), encoding, binary)
        : this;
  }

  /// Adds a column's value to a tuple.
  void write(SqlType type, @Nullable Object value, MessageBuilder out) {
    if (value == null) {
      out.int8('n');
      return;
    }
    byte[] bytes = binary ? binaryOrNull(type, value) : null;
    if (bytes == null) {
      out.int8('t').counted(encoding.encode(text(type, value)));
    } else {
      out.int8('b').counted(bytes);
    }
  }

  String text(SqlType type, Object value) {
    return TextFormats.write(type, value, session);
  }

  /// As in PostgreSQL, a type without a binary format is sent as text.
  private byte @Nullable [] binaryOrNull(SqlType type, Object value) {
    try {
      return BinaryFormats.write(type, value, encoding);
    } catch (SqlError e) {
      if (!e.sqlState().equals(SqlState.FEATURE_NOT_SUPPORTED)) {
        throw e;
      }
      return null;
    }
  }
}
