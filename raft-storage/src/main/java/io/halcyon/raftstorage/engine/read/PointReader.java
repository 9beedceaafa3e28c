package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// Reads single keys. Uses an iterator only if the version is in history.
///
/// **Why no snapshot is needed.** The reader reads `newest` first and `history` second. If `newest`
/// has no version, or one above the read timestamp, then the version that was current at that
/// timestamp had already been superseded. It moved to history in the same batch, so the second read
/// finds it there. Later writes only add entries with greater superseded timestamps, which the
/// lookup skips. Checking the GC horizon after the lookup rules out concurrent garbage collection.
///
/// Thread-safe.
public final class PointReader {
  private static final int SCRATCH_BYTES = 2048;
  private static final int SCRATCH_BYTES_MAX = 64 * 1024;

  /// A deletion is always searched for this many buckets back. A response that depends on an older
  /// deletion does not have to wait for the floor.
  private static final int BUCKETS_BACK = 2;

  private static final ThreadLocal<byte[]> SCRATCH =
      ThreadLocal.withInitial(() -> new byte[SCRATCH_BYTES]);

  private final NewestRows rows;
  private final HistoryLookup history;
  private final GcHorizon horizon;
  private final WriteWatermarks watermarks;

  public PointReader(
      Database database, NewestRows rows, GcHorizon horizon, WriteWatermarks watermarks) {
    this.rows = rows;
    this.history = new HistoryLookup(database);
    this.horizon = horizon;
    this.watermarks = watermarks;
  }

  /// Returns the newest version, expired or not. Costs at most one native call.
  public @Nullable Version newest(byte[] buffer, int offset, int length) {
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
      // Retry with a larger buffer. A longer version may have replaced this one meanwhile.
      scratch = new byte[found];
      if (found <= SCRATCH_BYTES_MAX) {
        SCRATCH.set(scratch);
      }
    }
  }

  /// Returns the timestamp of the newest version, or -1 if there is none. Costs at most one native
  /// call.
  long newestTimestamp(byte[] key) {
    byte[] scratch = SCRATCH.get();
    int found = rows.get(key, 0, key.length, scratch);
    return found == RocksDB.NOT_FOUND ? -1 : (long) Layout.LONG.get(scratch, 0);
  }

  /// Returns the version that is visible at `readAt`, or null if there is none or it has expired.
  public @Nullable Version read(byte[] key, long readAt) {
    Version version = stored(key, readAt);
    boolean expired = version != null && version.expiredAt(HlcTimestamp.millisOf(readAt));
    return expired ? null : version;
  }

  /// Returns the version that was current at `readAt`, expired or not.
  public @Nullable Version stored(byte[] key, long readAt) {
    horizon.check(readAt);
    Version newest = newest(key, 0, key.length);
    return newest == null || newest.timestamp() > readAt
        ? superseded(key, readAt, newest == null)
        : newest;
  }

  /// Returns the result of {@link #read} with the timestamp of the write that determines it.
  ///
  /// @param exactFrom see {@link ShardStore#state}
  public KeyState state(byte[] key, long readAt, long exactFrom) {
    horizon.check(readAt);
    Version newest = newest(key, 0, key.length);
    if (newest != null && newest.timestamp() <= readAt) {
      return present(newest, readAt);
    }
    long deletion = watermarks.maxDeletion();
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

  /// Returns the timestamp of the key's deletion, or an upper bound if that is old. History may
  /// span a day, at one seek per minute, and most absent keys never existed.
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
  public long lastWriteAfter(byte[] key, long ts) {
    horizon.check(ts);
    long newest = newestTimestamp(key);
    if (newest >= 0) {
      return newest > ts ? newest : 0;
    }
    if (watermarks.maxDeletion() <= ts) {
      return 0;
    }
    // The key is absent, so the last write that superseded a version, if any, was a deletion.
    long last = 0;
    long from = ts;
    while (true) {
      HistoryEntry entry = history.firstSupersededAfter(key, from, watermarks.maxTimestamp());
      if (entry == null) {
        horizon.check(ts);
        return last;
      }
      last = entry.supersededTs();
      from = last;
    }
  }

  /// Returns the timestamp of the key's first deletion above `ts`, or 0. Reads nothing unless some
  /// key was deleted since.
  public long firstDeletionAfter(byte[] key, long ts) {
    horizon.check(ts);
    long latest = watermarks.maxDeletion();
    if (latest <= ts) {
      return 0;
    }
    long deleted = history.firstDeletion(key, ts, latest, newestTimestamp(key));
    horizon.check(ts);
    return deleted;
  }

  /// @param absent whether the key has no newest version
  private @Nullable Version superseded(byte[] key, long readAt, boolean absent) {
    long max = watermarks.maxTimestamp();
    if (readAt >= max || (absent && readAt >= watermarks.maxDeletion())) {
      return null;
    }
    HistoryEntry entry = history.firstSupersededAfter(key, readAt, max);
    horizon.check(readAt);
    return entry == null || entry.timestamp() > readAt
        ? null
        : new Version(entry.timestamp(), entry.expiresAtMillis(), entry.value());
  }
}
