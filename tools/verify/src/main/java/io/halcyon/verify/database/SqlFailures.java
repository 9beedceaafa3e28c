package io.halcyon.verify.database;

import io.halcyon.client.SqlException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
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
          case "40003", "58030" -> new Failure.Ambiguous(text);
          case "40001", "40P01", "25P01", "25P03", "25P04", "55P03", "57P01" ->
              new Failure.TxnEnded(Failure.EndCause.UNKNOWN, text);
          case "57P03" -> new Failure.Unavailable(text);
          case "57014" -> new Failure.DeadlineExceeded(text);
          case "53000", "53100", "53200", "53300", "53400" ->
              new Failure.Overloaded(text, Duration.ofMillis(100));
          default -> null;
        });
  }
}
