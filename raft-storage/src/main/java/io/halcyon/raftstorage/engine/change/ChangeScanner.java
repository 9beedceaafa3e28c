package io.halcyon.raftstorage.engine.change;

import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.read.HistoryBuckets;
import io.halcyon.raftstorage.engine.read.NewestCursor;
import io.halcyon.raftstorage.engine.read.WriteWatermarks;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Lists the changes in a range between two timestamps.
///
/// A version written after `afterTs` is either still the newest, or was also superseded after
/// `afterTs`. In the second case it is in a history bucket at or above that of `afterTs`. A
/// deletion appears as a flag on the version that it superseded. The range's newest versions and
/// those buckets therefore hold all changes.
///
/// The cost is a scan of the whole range in `newest`. That is small for a key or a prefix, and is
/// the price of not writing a third index (ADR-0003). The scan is skipped if nothing was written to
/// the range ({@link PrefixTimestamps}).
///
/// Thread-safe.
public final class ChangeScanner {
  private final Database database;
  private final GcHorizon horizon;
  private final WriteWatermarks watermarks;

  public ChangeScanner(Database database, GcHorizon horizon, WriteWatermarks watermarks) {
    this.database = database;
    this.horizon = horizon;
    this.watermarks = watermarks;
  }

  public ChangePage changes(
      byte[] start, byte @Nullable [] end, long afterTs, long upToTs, int limit) {
    horizon.check(afterTs);
    ChangeCollector collector = new ChangeCollector(afterTs, upToTs, limit);
    if (afterTs >= upToTs || afterTs >= watermarks.lastWrite(start, end)) {
      return collector.page();
    }
    if (end != null && Arrays.compareUnsigned(start, end) >= 0) {
      return collector.page();
    }
    // Use one snapshot, so that a version that moves to history between the two scans is neither
    // missed nor duplicated.
    Snapshot snapshot = database.snapshot();
    try {
      for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(afterTs))) {
        addSuperseded(collector, snapshot, bucket, start, end);
      }
      addNewest(collector, snapshot, start, end);
      // Dropping SST files ignores snapshots. Anything dropped during the scan was below the GC
      // horizon.
      horizon.check(afterTs);
    } finally {
      database.release(snapshot);
    }
    return collector.page();
  }

  public ChangeSlice changesAt(byte[] start, byte @Nullable [] end, long timestamp, int keysMax) {
    horizon.check(timestamp - 1);
    if (timestamp > watermarks.lastWrite(start, end)
        || (end != null && Arrays.compareUnsigned(start, end) >= 0)) {
      return new ChangeSlice(List.of(), null);
    }
    Snapshot snapshot = database.snapshot();
    try {
      ChangeSlice slice = new SliceScanner(database, snapshot, start, timestamp, keysMax).read(end);
      horizon.check(timestamp - 1);
      return slice;
    } finally {
      database.release(snapshot);
    }
  }

  /// Returns whether any key in a range was written or deleted in `(afterTs, upToTs]`. Stops at the
  /// first such key.
  ///
  /// @param owns selects the keys that count
  /// @param keysMax maximum keys examined in `newest` and in each bucket of history
  public ChangeCheck changed(
      byte[] start,
      byte @Nullable [] end,
      long afterTs,
      long upToTs,
      int keysMax,
      Predicate<byte[]> owns) {
    horizon.check(afterTs);
    if (afterTs >= upToTs
        || afterTs >= watermarks.lastWrite(start, end)
        || (end != null && Arrays.compareUnsigned(start, end) >= 0)) {
      return ChangeCheck.UNCHANGED;
    }
    Window window = new Window(afterTs, upToTs, keysMax, owns);
    Snapshot snapshot = database.snapshot();
    try {
      ChangeCheck changed = page(window, snapshot, start, end);
      horizon.check(afterTs);
      return changed;
    } finally {
      database.release(snapshot);
    }
  }

  /// The timestamp interval `(after, upTo]`, with the page limit and the key filter.
  private record Window(long after, long upTo, int keysMax, Predicate<byte[]> owns) {
    boolean has(long ts) {
      return ts > after && ts <= upTo;
    }
  }

  /// Scans history first. If history ends the page, that also bounds the tombstones that the scan
  /// of `newest` skips.
  private ChangeCheck page(Window window, Snapshot snapshot, byte[] start, byte @Nullable [] end) {
    byte[] resume = null;
    for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(window.after()))) {
      ChangeCheck found =
          supersededIn(window, snapshot, bucket, start, resume == null ? end : resume);
      if (found.changed()) {
        return found;
      }
      resume = found.resumeKey() == null ? resume : found.resumeKey();
    }
    ChangeCheck found = newestIn(window, snapshot, start, resume == null ? end : resume);
    return found.changed() || found.resumeKey() != null ? found : new ChangeCheck(false, resume);
  }

  private ChangeCheck newestIn(
      Window window, Snapshot snapshot, byte[] start, byte @Nullable [] end) {
    try (NewestCursor newest = new NewestCursor(database, snapshot, start, end, false)) {
      int examined = 0;
      for (newest.start(); newest.valid(); newest.advance()) {
        if (examined++ == window.keysMax()) {
          return new ChangeCheck(false, newest.key());
        }
        if (window.has(newest.timestamp()) && window.owns().test(newest.key())) {
          return ChangeCheck.CHANGED;
        }
      }
      return ChangeCheck.UNCHANGED;
    }
  }

  private ChangeCheck supersededIn(
      Window window, Snapshot snapshot, int bucket, byte[] start, byte @Nullable [] end) {
    try (BoundedIterator iterator =
        HistoryBuckets.iterate(database, snapshot, bucket, start, end)) {
      int examined = 0;
      for (boolean at = iterator.seekToFirst(); at; at = iterator.next()) {
        byte[] key = Layout.historyUserKey(iterator.keyBuffer(), iterator.keyLength());
        // Always finish the first key, so that the next page makes progress.
        if (examined++ >= window.keysMax() && !Arrays.equals(key, start)) {
          return new ChangeCheck(false, key);
        }
        long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
        HistoryEntry entry = new HistoryEntry(superseded, iterator.value());
        boolean written =
            window.has(entry.timestamp()) || (entry.supersededByDelete() && window.has(superseded));
        if (written && window.owns().test(key)) {
          return ChangeCheck.CHANGED;
        }
      }
      return ChangeCheck.UNCHANGED;
    }
  }

  private void addNewest(
      ChangeCollector collector, Snapshot snapshot, byte[] start, byte @Nullable [] end) {
    try (NewestCursor newest = new NewestCursor(database, snapshot, start, end, false)) {
      for (newest.start(); newest.valid(); newest.advance()) {
        if (collector.wants(newest.timestamp())) {
          collector.add(
              new Change(
                  newest.key(),
                  newest.timestamp(),
                  false,
                  newest.expiresAtMillis(),
                  newest.value()));
        }
      }
    }
  }

  private void addSuperseded(
      ChangeCollector collector,
      Snapshot snapshot,
      int bucket,
      byte[] start,
      byte @Nullable [] end) {
    try (BoundedIterator iterator =
        HistoryBuckets.iterate(database, snapshot, bucket, start, end)) {
      for (boolean at = iterator.seekToFirst(); at; at = iterator.next()) {
        addEntry(collector, iterator);
      }
    }
  }

  private static void addEntry(ChangeCollector collector, BoundedIterator iterator) {
    long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
    HistoryEntry entry = new HistoryEntry(superseded, iterator.value());
    boolean version = collector.wants(entry.timestamp());
    boolean deletion = entry.supersededByDelete() && collector.wants(superseded);
    if (!version && !deletion) {
      return;
    }
    byte[] key = Layout.historyUserKey(iterator.keyBuffer(), iterator.keyLength());
    if (version) {
      collector.add(
          new Change(key, entry.timestamp(), false, entry.expiresAtMillis(), entry.value()));
    }
    if (deletion) {
      collector.add(new Change(key, superseded, true, 0, new byte[0]));
    }
  }
}
