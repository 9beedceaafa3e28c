package io.halcyon.client;

import io.halcyon.core.failure.Failure;

/// Decides what a failed attempt means for its call. Pure.
final class RetryRules {
  private RetryRules() {}

  /// Returns whether another attempt may succeed. Writes are always repeated under their request
  /// id, so that even an ambiguous one may be.
  static boolean mayRetry(Failure failure) {
    return failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked
        || failure instanceof Failure.Overloaded
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous;
  }

  /// The same for a whole program, which is made again under its request id, also when the router
  /// has given up its restarts.
  static boolean mayRetryProgram(Failure failure) {
    return mayRetry(failure)
        || failure instanceof Failure.MustRestart
        || failure instanceof Failure.Conflicted;
  }

  /// Returns whether the failure speaks for turning to another router.
  static boolean blamesRouter(Failure failure) {
    return failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked
        || failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.DeadlineExceeded
        || failure instanceof Failure.Ambiguous;
  }

  /// Returns whether an attempt at a write leaves open what became of it.
  static boolean leavesOpen(Failure failure, boolean sent) {
    return sent || failure instanceof Failure.Ambiguous || failure instanceof Failure.Internal;
  }

  /// Returns what the caller is told when no further attempt is made.
  ///
  /// @param last the last attempt's failure
  /// @param open whether an attempt at a write may have been applied
  /// @param timedOut whether time, rather than the failure, is the reason to stop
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
        || last instanceof Failure.Unsupported
        || last instanceof Failure.WrongValue
        || last instanceof Failure.OutOfRange
        || last instanceof Failure.Corrupted) {
      // An earlier attempt may have met another router, other rights, or another value.
      return open ? ambiguous(last) : last;
    }
    return last;
  }

  private static Failure ambiguous(Failure last) {
    return new Failure.Ambiguous(last.message());
  }
}
