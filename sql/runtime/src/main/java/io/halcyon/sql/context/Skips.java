package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;

/// What `IF EXISTS` and `IF NOT EXISTS` make of an error. Stateless.
public final class Skips {
  private Skips() {}

  /// Tells the client what is left out. As in PostgreSQL, the notice of something that is there
  /// already has the error's code.
  public static void skip(SqlError problem, SessionContext session) {
    boolean there = problem.message().endsWith("already exists");
    session
        .services()
        .notice(
            new SqlError(
                there ? problem.sqlState() : SqlState.SUCCESSFUL_COMPLETION,
                problem.message() + ", skipping"));
  }
}
