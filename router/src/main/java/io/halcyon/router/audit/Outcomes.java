package io.halcyon.router.audit;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.rpc.Failures;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;

/// Tells the outcome of an action from what it throws.
public final class Outcomes {
  private Outcomes() {}

  /// Runs an action, and ends its attempt however the action ends.
  public static void run(AuditAttempt attempt, Runnable action) {
    try {
      action.run();
      attempt.end(AuditOutcome.SUCCEEDED);
    } catch (RuntimeException e) {
      attempt.end(of(e));
      throw e;
    } finally {
      attempt.end(AuditOutcome.UNKNOWN);
    }
  }

  public static AuditOutcome of(RuntimeException thrown) {
    return switch (thrown) {
      case SqlError error -> AuditOutcome.ofSqlState(error.sqlState());
      case HalcyonException e -> of(Failures.sqlState(e.failure()));
      case RunningJob.Stopped _ -> AuditOutcome.INTERRUPTED;
      default -> AuditOutcome.UNKNOWN;
    };
  }

  private static AuditOutcome of(String sqlState) {
    return sqlState.equals(SqlState.INTERNAL_ERROR)
        ? new AuditOutcome(AuditOutcome.Kind.UNKNOWN, sqlState)
        : AuditOutcome.ofSqlState(sqlState);
  }
}
