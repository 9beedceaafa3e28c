package io.halcyon.client;

import io.halcyon.client.rpc.TransactionStreams;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;

/// Classifies the failure of an attempt for the retry loops. Stateless.
final class RetryRules {
  private RetryRules() {}

  /// Returns whether a retry may succeed. Writes are retried with the same request ID, so even an
  /// ambiguous write is retryable.
  static boolean mayRetry(Failure failure) {
    return failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked
        || failure instanceof Failure.Overloaded
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous;
  }

  /// Like [#mayRetry], for a program. A program is also retried, with the same request ID, after
  /// the router has exhausted its own retries of a conflict.
  static boolean mayRetryProgram(Failure failure) {
    return mayRetry(failure) || failure.isConflict();
  }

  /// Returns whether the client should fail over to another router.
  static boolean blamesRouter(Failure failure) {
    return failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked
        || failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous;
  }

  /// Returns whether the outcome of a failed write attempt is unknown.
  static boolean leavesOpen(Failure failure, boolean sent) {
    return sent || failure instanceof Failure.Ambiguous || failure instanceof Failure.Internal;
  }

  /// Like [#leavesOpen], for a unary call. Without a response from the router, the outcome of a
  /// call that may have started is unknown. A router that lacks the service has responded.
  static boolean unaryLeavesOpen(Failure failure, Throwable thrown) {
    boolean unanswered =
        !TransactionStreams.answered(thrown)
            && !TransactionStreams.neverStarted(thrown)
            && !(failure instanceof Failure.Unsupported);
    return leavesOpen(failure, unanswered);
  }

  /// Like [#conclusion], for a unary call. A conflict in the last attempt does not rule out that an
  /// earlier, unacknowledged attempt committed.
  static Failure unaryConclusion(Failure last, boolean open, boolean timedOut) {
    return open && last instanceof Failure.OfTransaction
        ? ambiguous(last)
        : conclusion(last, open, timedOut);
  }

  /// Returns the failure to report to the caller after the last attempt.
  ///
  /// @param last the last attempt's failure
  /// @param open whether any attempt of a write may have been applied
  /// @param timedOut whether the deadline, rather than the kind of failure, ended the retries
  static Failure conclusion(Failure last, boolean open, boolean timedOut) {
    if (last instanceof Failure.NotLeader
        || last instanceof Failure.NotOwner
        || last instanceof Failure.Unavailable
        || last instanceof Failure.Blocked
        || last instanceof Failure.DeadlineExceeded) {
      if (open) {
        return ambiguous(last);
      }
      return timedOut && !(last instanceof Failure.DeadlineExceeded)
          ? new Failure.DeadlineExceeded("not done before the deadline: " + last.message())
          : last;
    }
    if (last instanceof Failure.Overloaded
        || last instanceof Failure.ClockSkew
        || last instanceof Failure.Denied
        || Failures.isRefusedLogin(last)
        || last instanceof Failure.Unsupported
        || last instanceof Failure.WrongValue
        || last instanceof Failure.OutOfRange
        || last instanceof Failure.Corrupted) {
      // An earlier attempt may have succeeded on another router, or with other privileges or data.
      return open ? ambiguous(last) : last;
    }
    return last;
  }

  private static Failure ambiguous(Failure last) {
    return new Failure.Ambiguous(last.message());
  }
}
