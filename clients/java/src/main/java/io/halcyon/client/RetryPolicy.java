package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.load.Backoff;
import java.time.Duration;

/// How the client retries a call within its deadline. Reads are always safe to retry. Writes are
/// retried with the same request ID, which makes them idempotent.
///
/// @param attemptsMax the maximum number of attempts of one call; 1 disables retries. It does not
///   limit `transact`, SQL calls, or the reconnection of watches and feeds
/// @param backoffMin the first backoff, which doubles with each attempt and is jittered. A
///   pipelined call fails over to another connected router without a backoff
/// @param backoffMax the maximum backoff
/// @param attemptTimeout the least time to wait for one router before trying another. It grows
///   while all routers respond slowly, and with only one address it applies only to lease renewals
///   and waits for locks
public record RetryPolicy(
    int attemptsMax, Duration backoffMin, Duration backoffMax, Duration attemptTimeout) {
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(
          Integer.MAX_VALUE, Duration.ofMillis(10), Duration.ofMillis(500), Duration.ofSeconds(2));

  /// One attempt only.
  public static final RetryPolicy NEVER =
      new RetryPolicy(1, Duration.ofMillis(10), Duration.ofMillis(10), Duration.ofDays(1));

  public RetryPolicy {
    if (attemptsMax < 1) {
      throw new IllegalArgumentException("attemptsMax must be at least 1: " + attemptsMax);
    }
    if (backoffMin.compareTo(Duration.ZERO) <= 0 || backoffMax.compareTo(backoffMin) < 0) {
      throw new IllegalArgumentException(
          "backoff must be positive and ascending: " + backoffMin + " to " + backoffMax);
    }
    if (attemptTimeout.compareTo(Duration.ofMillis(10)) < 0) {
      throw new IllegalArgumentException(
          "attemptTimeout must be at least 10 ms: " + attemptTimeout);
    }
  }

  /// Returns the jittered backoff before a retry, of which the first is number 0.
  long backoffNanos(int retry) {
    return new Backoff(backoffMin, backoffMax).jitteredNanos(retry);
  }

  /// Like [#backoffNanos(int)], plus the time that an overloaded server has asked for.
  long backoffNanos(int retry, Failure failure) {
    return backoffNanos(retry)
        + (failure instanceof Failure.Overloaded shed ? shed.retryAfter().toNanos() : 0);
  }
}
