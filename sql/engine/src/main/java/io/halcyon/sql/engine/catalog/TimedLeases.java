package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.catalog.store.LeaseStore.ExpiringEntry;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits out the catalog leases under which routers read cached tables without a timestamp
/// (docs/internals/cached-tables.md#reads-without-a-timestamp).
///
/// Such a holder times its lease on its monotonic clock, from before its request. Database time can
/// jump, so a catalog change times the lease too: from when it first sees it, and a tenth longer.
/// An instance serves one change, and is owned by its thread.
final class TimedLeases {
  private static final Logger log = LoggerFactory.getLogger(TimedLeases.class);

  private final Storage storage;
  private final PhysicalClock clock;
  // The local time at which each lease of the last poll has certainly ended.
  private Map<Term, Long> endNanos = Map.of();

  private record Term(Bytes holder, long until, long millis) {
    Term(ExpiringEntry lease) {
      this(new Bytes(lease.key()), lease.until(), lease.timedMillis());
    }
  }

  TimedLeases(Storage storage, PhysicalClock clock) {
    this.storage = storage;
    this.clock = clock;
  }

  /// @param leases the stored leases of the fenced classes, including expired ones, as they were
  ///   just read
  boolean anyMayBeInUse(List<ExpiringEntry> leases) {
    long now = clock.monotonicNanos();
    Map<Term, Long> ends = new HashMap<>();
    for (ExpiringEntry lease : leases) {
      if (lease.timedMillis() > 0) {
        long length = Duration.ofMillis(lease.timedMillis()).toNanos();
        Term term = new Term(lease);
        ends.put(term, endNanos.getOrDefault(term, now + length + length / 10));
      }
    }
    endNanos = ends;
    return ends.values().stream().anyMatch(end -> end - now > 0);
  }

  /// Removes the leases of the last poll, so that the next change need not wait for a dead router
  /// again. Call it only if they have ended and expired.
  void removeEnded() {
    if (endNanos.isEmpty()) {
      return;
    }
    try {
      storage.update(transaction ->
          LeaseStore.leases(transaction).stream()
              .filter(lease -> endNanos.containsKey(new Term(lease)))
              .forEach(lease -> transaction.delete(lease.key())));
    } catch (HalcyonException e) {
      // The next change waits for them, and removes them.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("an ended lease was left behind");
    }
  }
}
