package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Lists what changed in a range between two timestamps.
///
/// A version written after `afterTs` is either still the newest, or was superseded after `afterTs`
/// too, and so is in a bucket at or above that of `afterTs`. A deletion shows as the flag of the
/// version that it superseded. So the newest versions of the range and those buckets hold all
/// changes. Cost: a walk over the whole range in `newest`, which is small for a key or a prefix and
/// is the price of having no third index to write (ADR-0003). It is saved where nothing has been
/// written ({@link PrefixMarks}).
///
/// Thread-safe.
final class ChangeScanner {
  private final Database database;
  private final GcHorizon horizon;
  private final StoreWriter writer;

  ChangeScanner(Database database, GcHorizon horizon, StoreWriter writer) {
    this.database = database;
    this.horizon = horizon;
    this.writer = writer;
  }

  ChangePage changes(byte[] start, byte @Nullable [] end, long afterTs, long upToTs, int limit) {
    horizon.check(afterTs);
    ChangeCollector collector = new ChangeCollector(afterTs, upToTs, limit);
    if (afterTs >= upToTs || afterTs >= writer.lastWrite(start, end)) {
      return collector.page();
    }
    if (end != null && Arrays.compareUnsigned(start, end) >= 0) {
      return collector.page();
    }
    // One snapshot: a version that moves to history between two looks must not be missed or
    // doubled.
    Snapshot snapshot = database.snapshot();
    try {
      for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(afterTs))) {
        addSuperseded(collector, snapshot, bucket, start, end);
      }
      addNewest(collector, snapshot, start, end);
      // Dropping files passes by snapshots: whatever was dropped meanwhile lay below the horizon.
      horizon.check(afterTs);
    } finally {
      database.release(snapshot);
    }
    return collector.page();
  }

  ChangeSlice changesAt(byte[] start, byte @Nullable [] end, long timestamp, int keysMax) {
    horizon.check(timestamp - 1);
    if (timestamp > writer.lastWrite(start, end)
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

  /// Returns whether anything in a range was written or deleted in `(afterTs, upToTs]`; ends at the
  /// first that was.
  ///
  /// @param owns whether a key counts
  /// @param keysMax most keys examined in `newest` and in each bucket of history
  ChangeCheck changed(
      byte[] start,
      byte @Nullable [] end,
      long afterTs,
      long upToTs,
      int keysMax,
      Predicate<byte[]> owns) {
    horizon.check(afterTs);
    if (afterTs >= upToTs
        || afterTs >= writer.lastWrite(start, end)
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

  /// The timestamps above `after`, up to `upTo`, of keys that count.
  private record Window(long after, long upTo, int keysMax, Predicate<byte[]> owns) {
    boolean has(long ts) {
      return ts > after && ts <= upTo;
    }
  }

  /// History comes first: where it ends the page, it bounds the tombstones that `newest` skips.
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
        // The first key is always finished, so that the next page starts further on.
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
