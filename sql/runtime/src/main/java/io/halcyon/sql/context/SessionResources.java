package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.List;

/// What a SQL session holds between its statements.
public interface SessionResources {
  /// A row of `pg_cursors`.
  ///
  /// @param micros when the cursor was declared, since 2000-01-01 UTC
  record NamedCursor(String name, String text, long micros, boolean holds, boolean scrolls) {}

  /// A row of `pg_prepared_statements`.
  ///
  /// @param micros when the statement was prepared, since 2000-01-01 UTC
  /// @param fromSql whether it was prepared by `PREPARE`, rather than by a protocol message
  record NamedStatement(
      String name,
      String text,
      long micros,
      List<SqlType> parameters,
      boolean fromSql,
      long genericPlans,
      long customPlans) {
    public NamedStatement(
        String name, String text, long micros, List<SqlType> parameters, boolean fromSql) {
      this(name, text, micros, parameters, fromSql, 0, 0);
    }

    /// Returns a copy with the numbers of executions by kind of plan.
    public NamedStatement executed(long generic, long custom) {
      return new NamedStatement(name, text, micros, parameters, fromSql, generic, custom);
    }
  }

  /// Returns the cursors that the session has declared.
  List<NamedCursor> cursors();

  /// Returns the statements that the session has prepared under a name.
  List<NamedStatement> preparedStatements();

  /// Returns the holder of the current transaction's id.
  TransactionId transactionIdHolder();

  /// Holds nothing.
  SessionResources NONE =
      new SessionResources() {
        @Override
        public List<NamedCursor> cursors() {
          return List.of();
        }

        @Override
        public List<NamedStatement> preparedStatements() {
          return List.of();
        }

        @Override
        public TransactionId transactionIdHolder() {
          throw SqlError.unsupported("a transaction ID outside of a session");
        }
      };
}
