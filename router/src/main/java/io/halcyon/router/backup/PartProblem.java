package io.halcyon.router.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.rpc.Retries;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.nio.file.FileSystemException;

/// Why a backup, a restore or one of its parts has failed, in a form that passes between routers.
record PartProblem(Kind kind, String message) {
  enum Kind {
    /// The cluster is unavailable; the work may be repeated.
    TRANSIENT,
    /// The cluster no longer has the versions.
    HISTORY_LOST,
    /// The destination cannot be written or read.
    STORE,
    REFUSED
  }

  static PartProblem of(Exception failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case HalcyonException e when Retries.isTransient(e.failure()) ->
          new PartProblem(Kind.TRANSIENT, message);
      case HalcyonException e when e.failure() instanceof Failure.OutOfRange ->
          new PartProblem(Kind.HISTORY_LOST, message);
      case SqlError e when JobErrors.isTransient(e) -> new PartProblem(Kind.TRANSIENT, message);
      // Such a message is only a path.
      case FileSystemException e when e.getReason() == null ->
          new PartProblem(Kind.STORE, message + ": " + e.getClass().getSimpleName());
      case IOException _ -> new PartProblem(Kind.STORE, message);
      default -> new PartProblem(Kind.REFUSED, message);
    };
  }

  /// Throws what a command would have met.
  void raise() throws IOException {
    switch (kind) {
      case TRANSIENT -> throw new HalcyonException(new Failure.Unavailable(message));
      case HISTORY_LOST -> throw new HalcyonException(new Failure.OutOfRange(message));
      case STORE -> throw new IOException(message);
      case REFUSED -> throw new BackupException(message);
    }
  }

  SqlError toSqlError() {
    return switch (kind) {
      case TRANSIENT -> JobErrors.transientError(message);
      case HISTORY_LOST -> new SqlError(SqlState.SNAPSHOT_TOO_OLD, message);
      case STORE -> new SqlError(SqlState.IO_ERROR, message);
      case REFUSED -> new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
    };
  }
}
