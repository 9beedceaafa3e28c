package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Translates storage failures to SQL errors. Stateless.
public final class SqlFailureTranslator {
  private SqlFailureTranslator() {}

  /// Returns an error that names no key.
  public static SqlError toSqlError(HalcyonException exception) {
    return toSqlError(exception, _ -> null);
  }

  /// @param keys describes a stored key as far as the user may see it; returns null to hide the key
  public static SqlError toSqlError(
      HalcyonException exception, Function<byte[], @Nullable String> keys) {
    Failure failure = exception.failure();
    // The shard's own message would reveal the key.
    String message =
        failure instanceof Failure.Blocked ? "blocked by another transaction" : failure.message();
    return switch (failure) {
      case Failure.Conflicted(TxnConflict conflict) -> serializationFailure(conflict, keys);
      case Failure.MustRestart(TxnConflict conflict) -> serializationFailure(conflict, keys);
      case Failure.LockNotAvailable(TxnConflict conflict) ->
          new SqlError(
                  SqlState.LOCK_NOT_AVAILABLE,
                  conflict.cause() == TxnConflict.Cause.LOCK_TIMEOUT
                      ? "canceling statement due to lock timeout"
                      : "could not obtain lock on row")
              .withDetail(detail(conflict, keys));
      case Failure.TxnEnded(Failure.EndCause cause, _) ->
          switch (cause) {
            case IDLE ->
                new SqlError(
                    SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                    "terminating transaction due to idle-in-transaction timeout");
            case TIMEOUT ->
                new SqlError(SqlState.TRANSACTION_TIMEOUT, "terminating transaction due to timeout")
                    .withHint(
                        "A transaction must finish within router.transactions.lifetime of its first row "
                            + "lock or large write, and always within router.transactions.read-lifetime.");
            case OPERATOR ->
                new SqlError(
                    SqlState.QUERY_CANCELED, "canceling transaction due to operator request");
            case UNKNOWN -> new SqlError(SqlState.SERIALIZATION_FAILURE, message);
          };
      case Failure.TxnTooLarge _ -> new SqlError(SqlState.CONFIGURATION_LIMIT_EXCEEDED, message);
      case Failure.Ambiguous _ ->
          new SqlError(
                  SqlState.STATEMENT_COMPLETION_UNKNOWN, "the outcome of the commit is not known")
              .withDetail(message);
      case Failure.Overloaded _ -> new SqlError(SqlState.INSUFFICIENT_RESOURCES, message);
      case Failure.Unavailable _,
          Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Blocked _,
          Failure.ClockSkew _ ->
          new SqlError(SqlState.CANNOT_CONNECT_NOW, message)
              .withHint("The cluster is temporarily unavailable. Retry the request.");
      case Failure.DeadlineExceeded _ ->
          new SqlError(SqlState.QUERY_CANCELED, "canceling statement: " + message);
      case Failure.OutOfRange _ -> new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
      case Failure.Unsupported _ -> new SqlError(SqlState.FEATURE_NOT_SUPPORTED, message);
      case Failure.Denied _ -> new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, message);
      case Failure.Corrupted _ -> new SqlError(SqlState.DATA_CORRUPTED, message);
      case Failure.Invalid _,
          Failure.WrongValue _,
          Failure.RetryWindowPassed _,
          Failure.Internal _ ->
          new SqlError(SqlState.INTERNAL_ERROR, message);
    };
  }

  private static SqlError serializationFailure(
      TxnConflict conflict, Function<byte[], @Nullable String> keys) {
    String state =
        conflict.cause() == TxnConflict.Cause.DEADLOCK
            ? SqlState.DEADLOCK_DETECTED
            : SqlState.SERIALIZATION_FAILURE;
    String message =
        conflict.cause() == TxnConflict.Cause.DEADLOCK
            ? "deadlock detected"
            : "could not serialize access due to a concurrent transaction";
    return new SqlError(state, message)
        .withDetail(detail(conflict, keys))
        .withHint("The transaction might succeed if retried.");
  }

  private static String detail(TxnConflict conflict, Function<byte[], @Nullable String> keys) {
    byte[] stored =
        ByteBuffer.allocate(1 + conflict.key().length)
            .put(StoredKey.SQL)
            .put(conflict.key())
            .array();
    String place = Objects.requireNonNullElse(keys.apply(stored), "");
    // For a changed range, shards report its first key and no writer.
    boolean mayBeRange =
        conflict.cause() == TxnConflict.Cause.READ_CHANGED && conflict.other().isEmpty();
    return conflict.explain(mayBeRange && place.contains("=") ? place + " or a later row" : place);
  }
}
