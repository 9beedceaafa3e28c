package io.halcyon.raftstorage.engine.write;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import io.halcyon.raftstorage.engine.read.HistoryLookup;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import org.jspecify.annotations.Nullable;

/// Applies a write whose timestamp is at or below that of a stored write of the same key. An intent
/// that is resolved late is ordered among the stored versions by timestamp
/// (docs/internals/two-phase-commit.md#protocol).
///
/// Let H be the version with the lowest superseded timestamp above ts:
///
/// ```
/// H.ts < ts   H was current at ts: H now ends at ts, a put lasts from ts to H's old end
/// H.ts = ts   the same write again: it is replaced
/// H.ts > ts   nothing was current at ts: a put lasts from ts to H.ts
/// no H        as the last two, with the newest version in place of H
/// ```
///
/// Deleting an absent key leaves no trace, so a late write cannot be ordered before such a
/// deletion. The intent, which acts as a lock, must prevent that deletion. Out-of-order writes are
/// rare, so each may use an iterator.
final class OutOfOrderWrite {
  private final HistoryLookup history;
  private final BatchBuffer batch;
  private final VersionSlice slice = new VersionSlice();

  OutOfOrderWrite(HistoryLookup history, BatchBuffer batch) {
    this.history = history;
    this.batch = batch;
  }

  /// Adds a put to history. Returns false if the put is in fact the key's newest version.
  boolean put(
      byte[] key, VersionSlice version, boolean present, VersionSlice newest, long maxTimestamp) {
    long ts = version.timestamp();
    if (present && newest.timestamp() == ts) {
      return false;
    }
    HistoryEntry covering = history.firstSupersededAfter(key, ts, maxTimestamp);
    if (covering == null) {
      if (!present) {
        return false;
      }
      add(key, newest.timestamp(), Layout.SUPERSEDED_BY_PUT, version);
    } else if (covering.timestamp() > ts) {
      add(key, covering.timestamp(), Layout.SUPERSEDED_BY_PUT, version);
    } else {
      add(key, covering.supersededTs(), covering.flags(), version);
      if (covering.timestamp() < ts) {
        covering.slice(slice);
        add(key, ts, Layout.SUPERSEDED_BY_PUT, slice);
      }
    }
    return true;
  }

  /// Ends the history version that was current at `ts`. Returns false if the version to delete is
  /// the key's newest.
  boolean delete(byte[] key, long ts, boolean present, VersionSlice newest, long maxTimestamp) {
    HistoryEntry covering = history.firstSupersededAfter(key, ts, maxTimestamp);
    if (covering == null) {
      if (present && newest.timestamp() == ts) {
        markDeleted(key, history.supersededAt(key, ts));
        return false;
      }
      return true;
    }
    if (covering.timestamp() > ts) {
      return true;
    }
    byte[] historyKey = historyKey(key, covering.supersededTs());
    batch.delete(ColumnFamily.HISTORY, historyKey, 0, historyKey.length);
    if (covering.timestamp() == ts) {
      markDeleted(key, history.supersededAt(key, ts));
    } else {
      covering.slice(slice);
      add(key, ts, Layout.SUPERSEDED_BY_DELETE, slice);
    }
    return true;
  }

  private void markDeleted(byte[] key, @Nullable HistoryEntry before) {
    if (before != null) {
      before.slice(slice);
      add(key, before.supersededTs(), Layout.SUPERSEDED_BY_DELETE, slice);
    }
  }

  private void add(byte[] key, long superseded, byte flags, VersionSlice version) {
    batch.putHistory(key, 0, key.length, superseded, flags, version);
  }

  private static byte[] historyKey(byte[] key, long superseded) {
    return Layout.historyKey(key, 0, key.length, Layout.bucket(superseded), superseded);
  }
}
