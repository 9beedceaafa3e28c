package io.halcyon.router.txn.kv;

import io.halcyon.router.dispatch.Backoff;
import io.halcyon.router.dispatch.RetryConfig;
import java.time.Duration;

/// The delay before the router restarts a transaction of its own after a serialization failure.
/// Thread-safe.
final class RestartBackoff {
  private static final RetryConfig RESTARTS =
      new RetryConfig(Duration.ofMillis(2), Duration.ofMillis(200), Duration.ofSeconds(1), 1);

  private final Backoff backoff = new Backoff(RESTARTS);

  /// Returns the delay in nanoseconds. The second attempt starts at once: it locks the keys on
  /// which the first conflicted, and may hold those locks already.
  ///
  /// @param restarts how often the transaction has restarted so far
  long nanos(int restarts) {
    return restarts == 0 ? 0 : backoff.nanos(restarts - 1);
  }
}
