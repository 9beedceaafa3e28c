package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;

/// Maps a coordinator's results to the failures that callers see, for every API. Stateless.
public final class TxnFailures {
  private TxnFailures() {}

  /// Returns the failure of a command that did not succeed.
  ///
  /// @param ended whether the transaction had ended when the result was delivered
  /// @throws InvariantViolation if the result is a success
  public static Failure of(TxnResult result, boolean ended) {
    return switch (result) {
      case TxnResult.Refused refused ->
          new Failure.LockNotAvailable(Conflicts.of(refused.conflict()));
      case TxnResult.MustRestart restart ->
          new Failure.MustRestart(Conflicts.of(restart.conflict()));
      case TxnResult.Failed failed -> ofFailed(failed, ended);
      case TxnResult.Ambiguous ambiguous ->
          new Failure.Ambiguous(ambiguousCommitMessage(ambiguous.txn()));
      case TxnResult.RolledBack _ -> rolledBack();
      case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _, TxnResult.Committed _ ->
          throw new InvariantViolation("a statement was answered with " + result);
    };
  }

  private static Failure ofFailed(TxnResult.Failed failed, boolean ended) {
    Conflict conflict = failed.conflict();
    return switch (failed.reason()) {
      case CONFLICT ->
          conflict == null
              ? new Failure.TxnEnded(Failure.EndCause.UNKNOWN, failed.detail())
              : new Failure.Conflicted(Conflicts.of(conflict));
      case TOO_LARGE -> new Failure.TxnTooLarge(failed.detail());
      case TIMEOUT -> new Failure.TxnEnded(Failure.EndCause.TIMEOUT, failed.detail());
      case IDLE -> new Failure.TxnEnded(Failure.EndCause.IDLE, failed.detail());
      case TOO_OLD -> new Failure.RetryWindowPassed(failed.detail());
      // If the transaction has ended although the session did not end it, it has exceeded its
      // lifetime.
      case INVALID ->
          ended
              ? new Failure.TxnEnded(
                  Failure.EndCause.TIMEOUT,
                  "the transaction exceeded its maximum lifetime (at most router.transactions.lifetime, or"
                      + " read-lifetime if it only read) and was rolled back")
              : new Failure.Invalid(failed.detail());
    };
  }

  /// Converts a transaction's timeout into a missed deadline, and returns any other failure
  /// unchanged. For a transaction that the router runs for one request, whose client knows only of
  /// the request's deadline.
  public static Failure timeoutAsDeadline(Failure failure, String detail) {
    return failure instanceof Failure.TxnEnded ended && ended.cause() == Failure.EndCause.TIMEOUT
        ? new Failure.DeadlineExceeded(detail)
        : failure;
  }

  /// Returns the error message for a commit that got no response.
  public static String ambiguousCommitMessage(TxnRef txn) {
    if (DecodedKey.storageOf(txn.anchor().bytes()) != 0) {
      // Omit the key: the user may be allowed to change the row but not to read its key.
      return "a shard did not answer the commit";
    }
    return "the shard of key "
        + new Key(Conflicts.user(txn.anchor()))
        + " did not answer the commit";
  }

  public static Failure cancellation() {
    return new Failure.Unavailable("the statement was cancelled");
  }

  public static Failure rolledBack() {
    return new Failure.TxnEnded(Failure.EndCause.UNKNOWN, "the transaction is rolled back");
  }

  public static Failure shuttingDown() {
    return new Failure.Unavailable("the router is shutting down");
  }
}
