package io.halcyon.router.txn.kv;

import io.halcyon.core.load.Backoff;
import java.time.Duration;

/// The delay before the router restarts a transaction of its own after a serialization failure.
/// Thread-safe.
final class RestartBackoff {
  private final Backoff backoff = new Backoff(Duration.ofMillis(2), Duration.ofMillis(200));

  /// Returns the delay in nanoseconds. The second attempt starts at once: it locks the keys on
  /// which the first conflicted, and may hold those locks already.
  ///
  /// @param restarts how often the transaction has restarted so far
  long nanos(int restarts) {
    return restarts == 0 ? 0 : backoff.jitteredNanos(restarts - 1);
  }
}
