package io.halcyon.sql.storage;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/// The retry loop of an internal transaction, which is one that no client sees or replays.
///
/// @param retryable may accept `Ambiguous` only if the transaction is idempotent
/// @param backOff runs after a failed attempt that is retried, and is given its number
public record TransactionRetries(
    int attemptsMax, Predicate<Failure> retryable, IntConsumer backOff) {

  /// Retries immediately, and only after a conflict.
  public static TransactionRetries afterConflicts(int attemptsMax) {
    return new TransactionRetries(attemptsMax, Failure::isConflict, _ -> {});
  }

  /// Returns the result of the first attempt that succeeds.
  ///
  /// @param transaction runs one attempt and ends it; is given its number, from 0
  /// @throws HalcyonException the failure of the last attempt
  public <R> R run(IntFunction<R> transaction) {
    for (int attempt = 0; ; attempt++) {
      try {
        return transaction.apply(attempt);
      } catch (HalcyonException e) {
        if (attempt + 1 >= attemptsMax || !retryable.test(e.failure())) {
          throw e;
        }
        backOff.accept(attempt);
      }
    }
  }
}
