package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Snapshot;

/// Scans a range at a timestamp. It merges the newest versions with the history buckets that hold
/// versions superseded after the timestamp.
///
/// A read at or above the last write to the range's index, which is the usual case, needs only
/// `newest`. A single iterator is consistent by itself. An older read needs several iterators,
/// which must agree because an out-of-order write can move an entry between buckets. They therefore
/// read one RocksDB snapshot.
///
/// Thread-safe.
public final class RangeScanner {
  /// The maximum lookahead in history, in keys. The page's limit also bounds it.
  private static final int PASSED_MAX = 16;

  private final Database database;
  private final NewestRows rows;
  private final GcHorizon horizon;
  private final WriteWatermarks watermarks;

  public RangeScanner(
      Database database, NewestRows rows, GcHorizon horizon, WriteWatermarks watermarks) {
    this.rows = rows;
    this.database = database;
    this.horizon = horizon;
    this.watermarks = watermarks;
  }

  /// Returns one page. If many keys were skipped, the page may be short or empty and still have a
  /// resume key.
  public ScanPage scan(ScanRange range) {
    horizon.check(range.readAt());
    if (range.end() != null && Arrays.compareUnsigned(range.start(), range.end()) >= 0) {
      return new ScanPage(List.of(), null, 0, 0);
    }
    if (isCurrent(range)) {
      try (NewestCursor newest =
          new NewestCursor(
              BoundedIterator.overNewest(database, rows.sequence(), range.start(), range.end()),
              range.reverse())) {
        // Check again now that the iterator's view is fixed, so that the view has nothing newer
        // than the read.
        if (isCurrent(range)) {
          newest.start();
          return new RangeMerge(range, newest, List.of(), watermarks.maxDeletion()).page();
        }
      }
    }
    return scanHistory(range);
  }

  private boolean isCurrent(ScanRange range) {
    return range.readAt() >= watermarks.lastWrite(range.start(), range.end());
  }

  private ScanPage scanHistory(ScanRange range) {
    Snapshot snapshot = database.snapshot();
    List<HistoryCursor> history = List.of();
    try (NewestCursor newest =
        new NewestCursor(database, snapshot, range.start(), range.end(), range.reverse())) {
      newest.start();
      history = HistoryCursor.open(database, snapshot, range, Math.min(range.limit(), PASSED_MAX));
      // Dropping SST files ignores snapshots, but does not affect open iterators.
      horizon.check(range.readAt());
      return new RangeMerge(range, newest, history, watermarks.maxDeletion()).page();
    } finally {
      history.forEach(HistoryCursor::close);
      database.release(snapshot);
    }
  }
}
