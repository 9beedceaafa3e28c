package io.halcyon.txn.coordinator;

import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Caches the rows that an attempt has read or locked, to avoid fetching them again
/// (docs/internals/two-phase-commit.md#held-rows). The size is bounded, and the oldest rows are
/// evicted first.
final class TxnRowCache {
  private static final long BYTES_MAX = 256 << 10;
  private static final long ENTRY_BYTES = 160;

  /// @param at the version is the key's newest up to this timestamp
  /// @param mode the mode of the lock under which the row was read; null for none
  record CachedRow(Row row, long at, @Nullable LockMode mode) {
    /// An absent row may have expired at an unknown time, so its absence is known only at `at`.
    long from() {
      return row.version().exists() ? row.version().timestamp() : at;
    }

    boolean isVisibleAt(long snapshot) {
      return from() <= snapshot && snapshot <= at;
    }

    boolean covers(LockMode wanted) {
      return mode != null && mode.covers(wanted);
    }

    boolean expires() {
      Value value = row.version().value();
      return value != null && value.expiresAtMillis() != 0;
    }

    long bytes() {
      return ENTRY_BYTES + row.bytes();
    }
  }

  private static final class Cache {
    private final SequencedMap<Key, CachedRow> rows = new LinkedHashMap<>();
    private long bytes;

    void put(CachedRow held) {
      remove(held.row.key());
      if (!held.expires() && held.bytes() <= BYTES_MAX) {
        rows.put(held.row.key(), held);
        bytes += held.bytes();
      }
      while (bytes > BYTES_MAX) {
        remove(rows.firstEntry().getKey());
      }
    }

    void remove(Key key) {
      CachedRow removed = rows.remove(key);
      bytes -= removed == null ? 0 : removed.bytes();
    }
  }

  private final Cache read = new Cache();
  private final Cache locked = new Cache();

  void read(List<Row> rows, long snapshot) {
    rows.forEach(row -> read.put(new CachedRow(row, snapshot, null)));
  }

  /// Caches a locked row. The lock must be one that the commit verifies.
  void locked(Row row, long at, LockMode mode) {
    locked.put(new CachedRow(row, at, mode));
  }

  void onUnlocked(Key key) {
    locked.remove(key);
  }

  /// Extends the validity of unchanged rows after the snapshot has advanced.
  void onSnapshotAdvanced(long from, long to, Predicate<Key> unchanged) {
    read.rows.replaceAll((key, held) ->
        held.isVisibleAt(from) && unchanged.test(key)
            ? new CachedRow(held.row, Math.max(held.at, to), null)
            : held);
  }

  /// Returns a key's row at a snapshot; null if it is not cached.
  ///
  /// @param snapshot 0 if the snapshot is not chosen yet
  @Nullable Row at(Key key, long snapshot) {
    CachedRow held = locked.rows.get(key);
    if (held != null
        && held.covers(LockMode.SHARED)
        && (snapshot == 0 || held.from() <= snapshot)) {
      return held.row;
    }
    held = read.rows.get(key);
    return held != null && snapshot != 0 && held.isVisibleAt(snapshot) ? held.row : null;
  }

  /// Returns the row that was read under a lock of at least this mode; null if there is none.
  @Nullable Row lockedRow(Key key, LockMode mode) {
    CachedRow held = locked.rows.get(key);
    return held != null && held.covers(mode) ? held.row : null;
  }
}
