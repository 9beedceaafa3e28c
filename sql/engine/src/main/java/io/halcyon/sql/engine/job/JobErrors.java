package io.halcyon.sql.engine.job;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;

/// Tells the errors that interrupt a job from those that fail it. Stateless.
public final class JobErrors {
  private JobErrors() {}

  /// Returns the error of a job that has met a failure of the cluster.
  public static SqlError of(HalcyonException e) {
    boolean late =
        e.failure() instanceof Failure.TxnEnded
            || e.failure() instanceof Failure.DeadlineExceeded
            || e.failure() instanceof Failure.RetryWindowPassed
            || e.failure() instanceof Failure.ClockSkew;
    return late ? transientError(e.failure().message()) : SqlFailureTranslator.toSqlError(e);
  }

  /// Returns an error after which the job is tried again.
  public static SqlError transientError(String message) {
    return new SqlError(SqlState.CANNOT_CONNECT_NOW, message);
  }

  /// Returns whether an error is transient: caused by the cluster, not by the statement.
  public static boolean isTransient(SqlError problem) {
    return problem.sqlState().startsWith("40")
        || problem.sqlState().equals(SqlState.CANNOT_CONNECT_NOW)
        || problem.sqlState().equals(SqlState.INSUFFICIENT_RESOURCES);
  }

  /// Returns the error of a session that stops waiting for its job.
  public static SqlError continuesInBackground(int id, String state, String why) {
    return new SqlError(state, "job %d continues in the background: %s".formatted(id, why))
        .withHint("SHOW JOBS shows its progress; CANCEL JOB %d cancels it.".formatted(id));
  }
}
