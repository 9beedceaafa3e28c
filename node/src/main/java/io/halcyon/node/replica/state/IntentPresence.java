package io.halcyon.node.replica.state;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Tracks whether a replica's store may hold intents. While it may, nothing is read or written in
/// plain mode, which does not check for intents (ADR-0012).
///
/// It counts arrivals instead of keeping a flag. A thread that found no intents may be delayed
/// before it records that, while the entries of another leader add new ones.
///
/// Thread-safe.
final class IntentPresence {
  private final AtomicLong arrivals = new AtomicLong();

  /// The number of arrivals whose intents are known to be gone.
  private volatile long clearedArrivals;

  /// Records that the store has received intents, or now serves keys that may have some.
  void recordArrival() {
    arrivals.incrementAndGet();
  }

  boolean mayHoldIntents() {
    return arrivals.get() != clearedArrivals;
  }

  /// Clears the arrivals so far, unless the store still holds intents.
  void recheck(BooleanSupplier held) {
    long before = arrivals.get();
    if (!held.getAsBoolean()) {
      clearedArrivals = before;
    }
  }
}
