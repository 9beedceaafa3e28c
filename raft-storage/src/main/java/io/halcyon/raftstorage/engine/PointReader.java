package io.halcyon.raftstorage.engine;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// Reads single keys without an iterator unless the answer lies in history.
///
/// **Why no snapshot is needed.** `newest` is read first, `history` after it. If `newest` shows a
/// version above the timestamp, or none, then the version that was current at the timestamp had
/// been superseded before that moment, in one batch with its move to history, so that the later
/// look finds it there. Later writes only add entries with greater superseded timestamps, which the
/// look passes over. Garbage collection is excluded by checking the horizon after the look.
///
/// Thread-safe.
final class PointReader {
  private static final int SCRATCH_BYTES = 2048;
  private static final int SCRATCH_BYTES_MAX = 64 * 1024;

  /// So far back a deletion is looked for in any case: an answer that depends on anything older
  /// waits for nobody.
  private static final int BUCKETS_BACK = 2;

  private static final ThreadLocal<byte[]> SCRATCH =
      ThreadLocal.withInitial(() -> new byte[SCRATCH_BYTES]);

  private final NewestRows rows;
  private final HistoryLookup history;
  private final GcHorizon horizon;

  /// Greatest timestamp that is, or is just about to be, in the store: raised before each write.
  private final LongSupplier maxTimestamp;

  /// Likewise of deletions only: where it lies at or below a read, a key that is absent now was
  /// absent then, and no look into history is needed.
  private final LongSupplier maxDeletion;

  PointReader(
      Database database,
      NewestRows rows,
      GcHorizon horizon,
      LongSupplier maxTimestamp,
      LongSupplier maxDeletion) {
    this.rows = rows;
    this.history = new HistoryLookup(database);
    this.horizon = horizon;
    this.maxTimestamp = maxTimestamp;
    this.maxDeletion = maxDeletion;
  }

  /// Returns the newest version, expired or not; one native call at most.
  @Nullable Version newest(byte[] buffer, int offset, int length) {
    byte[] scratch = SCRATCH.get();
    while (true) {
      int found = rows.get(buffer, offset, length, scratch);
      if (found == RocksDB.NOT_FOUND) {
        return null;
      }
      if (found <= scratch.length) {
        return new Version(
            (long) Layout.LONG.get(scratch, 0),
            (long) Layout.LONG.get(scratch, 8),
            Arrays.copyOfRange(scratch, Layout.NEWEST_HEADER, found));
      }
      // Again with a larger buffer; meanwhile the version may have been replaced by a longer one.
      scratch = new byte[found];
      if (found <= SCRATCH_BYTES_MAX) {
        SCRATCH.set(scratch);
      }
    }
  }

  /// Returns the timestamp of the newest version, -1 if there is none; one native call at most.
  long newestTimestamp(byte[] key) {
    byte[] scratch = SCRATCH.get();
    int found = rows.get(key, 0, key.length, scratch);
    return found == RocksDB.NOT_FOUND ? -1 : (long) Layout.LONG.get(scratch, 0);
  }

  /// Returns the version that is visible at `readAt`, or null if there is none or it has expired.
  @Nullable Version read(byte[] key, long readAt) {
    Version version = stored(key, readAt);
    boolean expired = version != null && version.expiredAt(HlcTimestamp.millisOf(readAt));
    return expired ? null : version;
  }

  /// Returns the version that was in place at `readAt`, expired or not.
  @Nullable Version stored(byte[] key, long readAt) {
    horizon.check(readAt);
    Version newest = newest(key, 0, key.length);
    return newest == null || newest.timestamp() > readAt
        ? superseded(key, readAt, newest == null)
        : newest;
  }

  /// Returns what {@link #read} finds, and the timestamp that it depends on.
  ///
  /// @param exactFrom see {@link ShardStore#state}
  KeyState state(byte[] key, long readAt, long exactFrom) {
    horizon.check(readAt);
    Version newest = newest(key, 0, key.length);
    if (newest != null && newest.timestamp() <= readAt) {
      return present(newest, readAt);
    }
    long deletion = maxDeletion.getAsLong();
    boolean absentSince = newest == null && deletion <= readAt;
    if (absentSince && (deletion == 0 || exactFrom == KeyState.NEVER_EXACT)) {
      return new KeyState(deletion, null);
    }
    Version version = absentSince ? null : superseded(key, readAt, newest == null);
    if (version != null) {
      return present(version, readAt);
    }
    long deleted = deletedBy(key, readAt, exactFrom);
    horizon.check(readAt);
    return new KeyState(deleted, null);
  }

  /// History may be a day long, with a seek for each minute, and most keys that are absent have
  /// never been there: of what was deleted long ago a bound will do.
  private long deletedBy(byte[] key, long readAt, long exactFrom) {
    int oldest = Layout.bucket(horizon.get());
    int first = Math.min(Layout.bucket(readAt) - BUCKETS_BACK, Layout.bucket(exactFrom));
    long deleted = history.lastSupersededUpTo(key, readAt, Math.max(first, oldest));
    return deleted > 0 || first <= oldest
        ? deleted
        : HlcTimestamp.packMillis(Layout.lastMillisOf(first - 1) + 1) - 1;
  }

  private static KeyState present(Version version, long readAt) {
    boolean expired = version.expiredAt(HlcTimestamp.millisOf(readAt));
    return new KeyState(version.timestamp(), expired ? null : version);
  }

  /// Returns the timestamp of the last version or deletion of the key if it is above `ts`, else 0.
  long lastWriteAfter(byte[] key, long ts) {
    horizon.check(ts);
    long newest = newestTimestamp(key);
    if (newest >= 0) {
      return newest > ts ? newest : 0;
    }
    if (maxDeletion.getAsLong() <= ts) {
      return 0;
    }
    // Absent: it was deleted by the last write that superseded a version, if there was one.
    long last = 0;
    long from = ts;
    while (true) {
      HistoryEntry entry = history.firstSupersededAfter(key, from, maxTimestamp.getAsLong());
      if (entry == null) {
        horizon.check(ts);
        return last;
      }
      last = entry.supersededTs();
      from = last;
    }
  }

  /// @param absent whether the key has no newest version
  private @Nullable Version superseded(byte[] key, long readAt, boolean absent) {
    long max = maxTimestamp.getAsLong();
    if (readAt >= max || (absent && readAt >= maxDeletion.getAsLong())) {
      return null;
    }
    HistoryEntry entry = history.firstSupersededAfter(key, readAt, max);
    horizon.check(readAt);
    return entry == null || entry.timestamp() > readAt
        ? null
        : new Version(entry.timestamp(), entry.expiresAtMillis(), entry.value());
  }
}
