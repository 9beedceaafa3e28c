package io.halcyon.router.sql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Map;

/// Keeps NUL out of SQL text that arrives over gRPC. PostgreSQL's protocol cannot carry it, so a
/// dump that contained it would not restore. Protobuf has already validated the UTF-8.
final class TextValidation {
  private TextValidation() {}

  /// @param place names the text in the error
  /// @throws SqlError 22021 if the text contains NUL
  static void require(String text, String place) {
    if (text.indexOf(0) >= 0) {
      throw containsNul(place);
    }
  }

  static void require(String user, String database, Map<String, String> settings) {
    require(user, "The user name");
    require(database, "The database name");
    settings.forEach((name, value) -> {
      require(name, "The name of a setting");
      require(value, "Setting " + name);
    });
  }

  static SqlError containsNul(String place) {
    return new SqlError(
            SqlState.CHARACTER_NOT_IN_REPERTOIRE,
            "invalid byte sequence for encoding \"UTF8\": 0x00")
        .withDetail(place + " contains a NUL character.")
        .withHint("Use bytea for binary data.");
  }
}
