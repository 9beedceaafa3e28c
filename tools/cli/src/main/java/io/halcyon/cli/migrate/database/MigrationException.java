package io.halcyon.cli.migrate.database;

import io.halcyon.core.failure.SqlState;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// A failure of a migration, with a message for its user.
public final class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// Shutdowns, failovers, conflicts and unknown outcomes. Class 08 counts too.
  private static final Set<String> TRANSIENT =
      Set.of(
          SqlState.ADMIN_SHUTDOWN,
          SqlState.CRASH_SHUTDOWN,
          SqlState.CANNOT_CONNECT_NOW,
          SqlState.SERIALIZATION_FAILURE,
          SqlState.STATEMENT_COMPLETION_UNKNOWN,
          SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
          SqlState.DEADLOCK_DETECTED,
          SqlState.TRANSACTION_TIMEOUT,
          SqlState.TOO_MANY_CONNECTIONS,
          SqlState.INSUFFICIENT_RESOURCES);

  private final String sqlState;
  private final String reason;

  public MigrationException(String message) {
    super(message);
    this.sqlState = "";
    this.reason = message;
  }

  public MigrationException(String message, Throwable cause) {
    super(message, cause);
    this.sqlState = cause instanceof MigrationException inner ? inner.sqlState : "";
    this.reason = message;
  }

  /// @param place the server that has failed
  public MigrationException(String place, SQLException cause) {
    super(place + ": " + reasonOf(cause), cause);
    this.sqlState = Objects.requireNonNullElse(cause.getSQLState(), "");
    this.reason = reasonOf(cause);
  }

  /// Omits the error's position and context, which may quote a connection string.
  private static String reasonOf(SQLException failure) {
    ServerErrorMessage server =
        failure instanceof PSQLException driver ? driver.getServerErrorMessage() : null;
    if (server == null) {
      return String.valueOf(failure.getMessage());
    }
    String detail = server.getDetail();
    return server.getMessage() + (detail == null ? "" : " (" + detail + ")");
  }

  /// Returns the message without the name of the server.
  public String reason() {
    return reason;
  }

  /// Returns whether a server has refused a statement with one of these SQLSTATEs.
  public boolean is(String... sqlStates) {
    return Set.of(sqlStates).contains(sqlState);
  }

  /// Returns whether the same step may succeed on a new connection.
  public boolean isTransient() {
    return isOfConnection() || TRANSIENT.contains(sqlState);
  }

  /// Returns whether a connection could not be opened, or has broken without a word from its
  /// server.
  public boolean isOfConnection() {
    return sqlState.startsWith("08") && !is(SqlState.TRANSACTION_RESOLUTION_UNKNOWN);
  }
}
