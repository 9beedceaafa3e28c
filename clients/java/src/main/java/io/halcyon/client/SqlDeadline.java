package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;

/// Bounds how long a SQL call waits for the router. Immutable.
final class SqlDeadline {
  private enum Scope {
    NONE,
    CALL,
    EACH_WAIT
  }

  static final SqlDeadline NONE = new SqlDeadline(Scope.NONE, Duration.ZERO, 0);

  /// The time allowed for the outcome of a statement that was canceled at its deadline, and for the
  /// rollback.
  static final SqlDeadline GRACE = eachWait(Duration.ofSeconds(2));

  private final Scope scope;
  private final Duration timeout;
  private final long untilNanos;

  private SqlDeadline(Scope scope, Duration timeout, long untilNanos) {
    this.scope = scope;
    this.timeout = timeout;
    this.untilNanos = untilNanos;
  }

  /// Returns a deadline that starts again with each wait, for rows that the caller streams.
  static SqlDeadline eachWait(Duration timeout) {
    return new SqlDeadline(Scope.EACH_WAIT, timeout, 0);
  }

  /// Starts the deadline of a whole call now. A deadline that has already started is unchanged.
  SqlDeadline started() {
    return scope == Scope.EACH_WAIT
        ? new SqlDeadline(
            Scope.CALL, timeout, SystemClock.INSTANCE.monotonicNanos() + timeout.toNanos())
        : this;
  }

  /// Returns the bound on cleaning up after a call with this deadline.
  SqlDeadline forCleanup() {
    return isSet() ? GRACE : NONE;
  }

  /// Returns how long the next wait may take; `Long.MAX_VALUE` without a deadline.
  long leftNanos() {
    return switch (scope) {
      case NONE -> Long.MAX_VALUE;
      case CALL -> untilNanos - SystemClock.INSTANCE.monotonicNanos();
      case EACH_WAIT -> timeout.toNanos();
    };
  }

  boolean isSet() {
    return scope != Scope.NONE;
  }

  /// @throws HalcyonException `DeadlineExceeded` if the deadline has passed
  void requireTimeLeft() {
    if (leftNanos() <= 0) {
      throw new HalcyonException(exceeded());
    }
  }

  Failure exceeded() {
    return new Failure.DeadlineExceeded(
        "the SQL call exceeded the client's timeout of " + timeout.toMillis() + " ms");
  }
}
