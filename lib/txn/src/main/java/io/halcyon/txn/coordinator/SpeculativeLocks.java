package io.halcyon.txn.coordinator;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Locks that were prefetched before any command requested them. Until a `Lock` command claims
/// them, they are not in the read set and the commit does not verify them. A transaction releases
/// unclaimed locks before it waits, so they cause no deadlock.
final class SpeculativeLocks {
  private static final long BYTES_MAX = 1 << 20;

  record Granted(TxnRowCache.CachedRow held, long grant) {}

  // Includes requests without a response, because the shard may have granted them.
  private final Map<Key, LockMode> unclaimed = new LinkedHashMap<>();
  private final Map<Key, Granted> granted = new HashMap<>();
  private long bytes;

  boolean isEmpty() {
    return unclaimed.isEmpty();
  }

  Set<Key> keys() {
    return Set.copyOf(unclaimed.keySet());
  }

  boolean contains(Key key) {
    return unclaimed.containsKey(key);
  }

  void onRequested(Key key, LockMode mode) {
    unclaimed.put(key, mode);
  }

  void granted(Response.Locked locked, LockMode mode) {
    for (Row row : locked.rows()) {
      TxnRowCache.CachedRow held = new TxnRowCache.CachedRow(row, locked.at(), mode);
      if (!held.expires() && bytes + held.bytes() <= BYTES_MAX) {
        bytes += held.bytes();
        granted.put(row.key(), new Granted(held, locked.grant()));
      }
    }
  }

  /// Returns a lock of at least this mode; null if there is none.
  @Nullable Granted get(Key key, LockMode mode) {
    Granted lock = granted.get(key);
    return lock != null && lock.held.covers(mode) ? lock : null;
  }

  /// Records that the transaction now holds a key in this mode as a regular lock.
  void claim(Key key, LockMode mode) {
    LockMode asked = unclaimed.get(key);
    if (asked != null && mode.covers(asked)) {
      unclaimed.remove(key);
      Granted lock = granted.remove(key);
      bytes -= lock == null ? 0 : lock.held.bytes();
    }
  }

  /// Removes all locks, and returns each key with the mode to keep; null for none.
  Map<Key, @Nullable LockMode> drain(HeldLocks held) {
    Map<Key, @Nullable LockMode> kept = new LinkedHashMap<>();
    unclaimed.keySet().forEach(key -> kept.put(key, held.mode(key)));
    unclaimed.clear();
    granted.clear();
    bytes = 0;
    return kept;
  }
}
