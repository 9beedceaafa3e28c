package io.halcyon.raftstorage.engine.change;

import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.read.HistoryBuckets;
import io.halcyon.raftstorage.engine.read.NewestCursor;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Reads one [ChangeSlice]. It scans each bucket of history and then `newest`, up to a limit or to
/// the key at which an earlier scan stopped. All slices together therefore cost about one scan of
/// the range.
final class SliceScanner {
  private static final long BYTES_MAX = 2 << 20;

  private final Database database;
  private final Snapshot snapshot;
  private final byte[] start;
  private final long timestamp;
  private final int keysMax;
  private final NavigableMap<byte[], Change> found = new TreeMap<>(Arrays::compareUnsigned);
  private byte @Nullable [] resume;

  SliceScanner(Database database, Snapshot snapshot, byte[] start, long timestamp, int keysMax) {
    this.database = database;
    this.snapshot = snapshot;
    this.start = start;
    this.timestamp = timestamp;
    this.keysMax = keysMax;
  }

  ChangeSlice read(byte @Nullable [] end) {
    for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(timestamp))) {
      readHistory(bucket, resume == null ? end : resume);
    }
    readNewest(resume == null ? end : resume);
    return new ChangeSlice(List.copyOf(found.values()), resume);
  }

  private void readHistory(int bucket, byte @Nullable [] end) {
    try (BoundedIterator iterator =
        HistoryBuckets.iterate(database, snapshot, bucket, start, end)) {
      int examined = 0;
      long bytes = 0;
      for (boolean at = iterator.seekToFirst(); at; at = iterator.next()) {
        byte[] key = Layout.historyUserKey(iterator.keyBuffer(), iterator.keyLength());
        if (stopsAt(key, examined++, bytes)) {
          return;
        }
        long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
        byte[] stored = iterator.value();
        bytes += (long) key.length + stored.length;
        HistoryEntry entry = new HistoryEntry(superseded, stored);
        if (entry.supersededByDelete() && superseded == timestamp) {
          found.put(key, new Change(key, timestamp, true, 0, new byte[0]));
        } else if (entry.timestamp() == timestamp) {
          found.put(key, new Change(key, timestamp, false, entry.expiresAtMillis(), entry.value()));
        }
      }
    }
  }

  private void readNewest(byte @Nullable [] end) {
    try (NewestCursor newest = new NewestCursor(database, snapshot, start, end, false)) {
      int examined = 0;
      long bytes = 0;
      for (newest.start(); newest.valid(); newest.advance()) {
        byte[] key = newest.key();
        if (stopsAt(key, examined++, bytes)) {
          return;
        }
        if (newest.timestamp() == timestamp) {
          byte[] value = newest.value();
          bytes += (long) key.length + value.length;
          found.put(key, new Change(key, timestamp, false, newest.expiresAtMillis(), value));
        }
      }
    }
  }

  /// Always finishes the first key, so that the next slice makes progress.
  private boolean stopsAt(byte[] key, int examined, long bytes) {
    if ((examined < keysMax && bytes < BYTES_MAX) || Arrays.equals(key, start)) {
      return false;
    }
    resume = key;
    found.tailMap(key).clear();
    return true;
  }
}
