package io.halcyon.sql.engine.cron;

import io.halcyon.sql.context.Client;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;

/// Opens the sessions of scheduled runs. They are listed, audited and limited like those of
/// clients. Thread-safe.
public interface RunSessions {
  /// Returns a new value for `pg_backend_pid()`.
  int nextProcessId();

  /// Returns whether clients connect without authentication, so that a user needs no role.
  boolean trustsUserNames();

  Timeouts timeouts();

  /// Opens a session that the calling thread serves. Blocks.
  ///
  /// @param hasRole false for a user name that is trusted
  /// @param onCancel called by any thread when another session cancels or terminates this one
  /// @throws io.halcyon.sql.error.SqlError if the user may not connect to the database
  Session open(String user, boolean hasRole, String database, int processId, Runnable onCancel);

  /// The session of one run.
  interface Session extends AutoCloseable {
    SqlSession sql();

    /// Runs a text as one request of the simple protocol.
    void query(String text, Client client);

    @Override
    void close();
  }
}
