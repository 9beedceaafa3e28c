package io.halcyon.node.membership;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Runs calls in the background, with at most one in flight per key. A timed retry must not
/// duplicate a call that is merely slow.
///
/// Thread-safe. The number of distinct keys bounds the calls in flight.
final class SingleFlightExecutor {
  private final Executor pool;
  private final Set<Object> inFlight = ConcurrentHashMap.newKeySet();

  SingleFlightExecutor(Executor pool) {
    this.pool = pool;
  }

  /// Starts a call, unless one with an equal key is in flight.
  ///
  /// @param call the key, compared by value
  void startIfAbsent(Object call, Runnable action) {
    if (inFlight.add(call)) {
      pool.execute(() -> {
        try {
          action.run();
        } finally {
          inFlight.remove(call);
        }
      });
    }
  }
}
