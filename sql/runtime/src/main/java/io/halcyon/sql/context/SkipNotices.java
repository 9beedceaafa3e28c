package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Set;

/// Turns the errors that `IF EXISTS` and `IF NOT EXISTS` suppress into notices. Stateless.
public final class SkipNotices {
  private static final Set<String> DUPLICATES =
      Set.of(
          SqlState.DUPLICATE_COLUMN,
          SqlState.DUPLICATE_OBJECT,
          SqlState.DUPLICATE_SCHEMA,
          SqlState.DUPLICATE_TABLE);

  private SkipNotices() {}

  /// Sends the client a "skipping" notice. As in PostgreSQL, the notice for an object that already
  /// exists has the error's code.
  public static void skip(SqlError problem, SessionContext session) {
    boolean there = DUPLICATES.contains(problem.sqlState());
    session
        .services()
        .notices()
        .send(
            new SqlError(
                there ? problem.sqlState() : SqlState.SUCCESSFUL_COMPLETION,
                problem.message() + ", skipping"));
  }
}
