package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.dml.BlindWritePlanner;
import io.halcyon.sql.engine.services.DistributedSessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;

/// Decides which error a session's client gets for a failure, and records contention for the next
/// attempt. Owned by the session's thread.
record FailureHandler(
    CurrentTransaction current,
    DistributedSessionServices services,
    BlindWritePlanner blindWrites) {
  /// Returns the error to report for one that a statement has raised. That is a conflict instead if
  /// the transaction's earlier reads do not hold at the snapshot on which the error rests.
  SqlError onError(SqlError error) {
    EngineTransaction transaction = current.attempt();
    // Class 40 already asks for a retry, or reports an unknown outcome.
    if (transaction != null && !current.isCancelled() && !error.sqlState().startsWith("40")) {
      try {
        transaction.storage().checkReads(0);
      } catch (HalcyonException e) {
        return onStorageFailure(e);
      } catch (SqlError e) {
        return toReport(e);
      }
    }
    return toReport(error);
  }

  /// Records the failure if it is contention, and returns the error to report.
  SqlError onStorageFailure(HalcyonException failure) {
    // A client that gets 57014 assumes that nothing was committed.
    if (current.isCancelled() && !(failure.failure() instanceof Failure.Ambiguous)) {
      return SqlError.cancelled();
    }
    if (failure.failure() instanceof Failure.LockNotAvailable && current.refusesToWait()) {
      // Its retry reads the row, and waits.
      return new SqlError(SqlState.SERIALIZATION_FAILURE, "a blind write has met a locked row");
    }
    SqlError error = SqlFailureTranslator.toSqlError(failure, services::describeKey);
    EngineTransaction transaction = current.attempt();
    if (transaction != null) {
      boolean timed = current.options().isImplicit() || current.attempts().isReplayingCommit();
      error = current.contended().recordFailure(error, failure, transaction, timed);
    }
    return toReport(error);
  }

  private SqlError toReport(SqlError error) {
    return services.redact(blindWrites.errorToReport(error, current.attempt()));
  }
}
