package io.halcyon.node.replica;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Whether a replica's store may hold intents. While it may, nothing is read or written there by
/// the plain way, which does not look for any (ADR-0012).
///
/// It counts arrivals instead of keeping a flag: a thread that has found the store without intents
/// may be held up before it says so, while the entries of another leader bring new ones.
///
/// Thread-safe.
final class IntentPresence {
  private final AtomicLong arrivals = new AtomicLong();

  /// So many arrivals have left nothing behind.
  private volatile long gone;

  /// Takes note that the store has got intents, or has come to serve keys that may have some.
  void arrived() {
    arrivals.incrementAndGet();
  }

  boolean possible() {
    return arrivals.get() != gone;
  }

  /// Forgets the arrivals so far unless the store still holds intents.
  void recheck(BooleanSupplier held) {
    long before = arrivals.get();
    if (!held.getAsBoolean()) {
      gone = before;
    }
  }
}
