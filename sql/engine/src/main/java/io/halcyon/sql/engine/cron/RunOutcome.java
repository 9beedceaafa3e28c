package io.halcyon.sql.engine.cron;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// How a run has ended, as `cron.job_run_details` shows it.
///
/// @param sqlState empty if it has succeeded
record RunOutcome(String status, String message, String sqlState) {
  static final RunOutcome LOST =
      unknown("the run was interrupted, and may have committed some or all of its work");

  static final RunOutcome COPIED = unknown("the run was in progress when the database was copied");

  static final RunOutcome CANCELED =
      new RunOutcome("failed", "job canceled", SqlState.QUERY_CANCELED);

  static RunOutcome succeeded(String message) {
    return new RunOutcome("succeeded", message, "");
  }

  static RunOutcome failed(SqlError error) {
    String detail = error.detail() == null ? "" : "\nDETAIL:  " + error.detail();
    return new RunOutcome("failed", "ERROR:  " + error.message() + detail, error.sqlState());
  }

  /// For an error that may quote pinned rows, because the history is not pinned.
  static RunOutcome failedWithoutText(SqlError error) {
    return failed(
        new SqlError(
            error.sqlState(),
            "error %s; its text is not stored because the database has a pinned table"
                .formatted(error.sqlState())));
  }

  private static RunOutcome unknown(String message) {
    return new RunOutcome("unknown", message, SqlState.STATEMENT_COMPLETION_UNKNOWN);
  }
}
