package io.halcyon.verify.database;

import io.halcyon.client.SqlException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Maps a failed statement to the failure that it means for the client. Pure.
final class SqlFailures {
  private SqlFailures() {}

  /// Runs code whose statements may fail.
  ///
  /// @throws HalcyonException on a serialization failure or another transient error
  /// @throws WrongAnswerException on an error that a correct database cannot return
  static <T> T translated(Supplier<T> work) {
    try {
      return work.get();
    } catch (SqlException e) {
      throw translated(e);
    }
  }

  /// As {@link #translated(Supplier)}, for code without a result.
  static void runTranslated(Runnable work) {
    try {
      work.run();
    } catch (SqlException e) {
      throw translated(e);
    }
  }

  private static RuntimeException translated(SqlException e) {
    return failure(e.sqlState(), String.valueOf(e.getMessage()))
        .<RuntimeException>map(failure -> new HalcyonException(failure, e))
        .orElseGet(() -> new WrongAnswerException(e));
  }

  /// Returns the failure that an SQLSTATE stands for; empty if no fault, load or limit explains it.
  static Optional<Failure> failure(String sqlState, String text) {
    return Optional.ofNullable(
        switch (sqlState) {
          // 58030 is an I/O error of a spill file, which can also occur during a commit.
          case SqlState.STATEMENT_COMPLETION_UNKNOWN, SqlState.IO_ERROR ->
              new Failure.Ambiguous(text);
          case SqlState.SERIALIZATION_FAILURE,
              SqlState.DEADLOCK_DETECTED,
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
              SqlState.TRANSACTION_TIMEOUT,
              SqlState.LOCK_NOT_AVAILABLE,
              SqlState.ADMIN_SHUTDOWN ->
              new Failure.TxnEnded(Failure.EndCause.UNKNOWN, text);
          case SqlState.CANNOT_CONNECT_NOW -> new Failure.Unavailable(text);
          case SqlState.QUERY_CANCELED -> new Failure.DeadlineExceeded(text);
          case SqlState.INSUFFICIENT_RESOURCES,
              SqlState.DISK_FULL,
              SqlState.OUT_OF_MEMORY,
              SqlState.TOO_MANY_CONNECTIONS,
              SqlState.CONFIGURATION_LIMIT_EXCEEDED ->
              new Failure.Overloaded(text, Duration.ofMillis(100));
          default -> null;
        });
  }
}
