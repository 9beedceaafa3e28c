package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// Turns the errors that `IF EXISTS` and `IF NOT EXISTS` suppress into notices. Stateless.
public final class SkipNotices {
  private SkipNotices() {}

  /// Sends the client a "skipping" notice. As in PostgreSQL, the notice for an object that already
  /// exists has the error's code.
  public static void skip(SqlError problem, SessionContext session) {
    boolean there = problem.message().endsWith("already exists");
    session
        .services()
        .notices()
        .send(
            new SqlError(
                there ? problem.sqlState() : SqlState.SUCCESSFUL_COMPLETION,
                problem.message() + ", skipping"));
  }
}
