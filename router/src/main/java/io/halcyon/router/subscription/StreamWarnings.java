package io.halcyon.router.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/// Reads the warnings that a source sends within a stream. PostgreSQL up to 17 fails a stream whose
/// publication is missing. Later versions, and Halcyon up to 0.5.0, only warn and omit its changes.
/// Stateless.
final class StreamWarnings {
  private StreamWarnings() {}

  /// Consumes the warnings that have arrived. Must be called before the message or position that
  /// follows them is used.
  ///
  /// @throws SqlError 42704 if the source has begun to omit changes
  static void requireComplete(Connection connection) throws SQLException {
    SQLWarning first = connection.getWarnings();
    if (first == null) {
      return;
    }
    connection.clearWarnings();
    for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
      ServerErrorMessage sent =
          each instanceof PSQLWarning own ? own.getServerErrorMessage() : null;
      if (sent != null && isOfMissingPublication(sent)) {
        throw new SqlError(
                SqlState.UNDEFINED_OBJECT, "the publisher omits changes: " + sent.getMessage())
            .withDetail(sent.getDetail())
            .withHint(
                "If the publication was renamed or is no longer needed, run ALTER SUBSCRIPTION ..."
                    + " SET PUBLICATION. Otherwise create the subscription again, and copy its tables.");
      }
    }
  }

  /// PostgreSQL translates its messages, but not the name of the routine that reports one.
  private static boolean isOfMissingPublication(ServerErrorMessage sent) {
    return "LoadPublications".equals(sent.getRoutine())
        || String.valueOf(sent.getMessage()).startsWith("publication \"");
  }
}
