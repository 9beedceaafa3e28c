package io.halcyon.raftstorage.engine;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Snapshot;

/// Scans many rows of a range at a timestamp, in batches and through the scan cache. Runs that are
/// cached in {@link Stretches} are not read at all. The rows between them cost four native calls
/// each and no allocation. Only rows that were superseded after the timestamp are merged with
/// history, as in {@link RangeScanner}.
///
/// Thread-safe.
final class RangeWalker {
  private static final int INITIAL_VALUE_BYTES = 1024;
  private static final long PAGE_BYTES_MAX = 4L << 20;

  /// The number of rows merged with history, starting at a changed key, before the scan looks for
  /// the next changed key.
  private static final int MERGED_ROWS = 1024;

  private final Database database;
  private final NewestRows rows;
  private final Stretches stretches;
  private final GcHorizon horizon;

  private final StoreWriter writer;

  RangeWalker(Database database, NewestRows rows, GcHorizon horizon, StoreWriter writer) {
    this.database = database;
    this.rows = rows;
    this.stretches = rows.stretches();
    this.horizon = horizon;
    this.writer = writer;
  }

  /// @param examinedMax the page ends with the batch that reaches this many keys, visible or not
  WalkEnd walk(byte[] start, byte[] end, long readAt, int examinedMax, RowVisitor visitor) {
    horizon.check(readAt);
    Walk walk = new Walk(start, readAt, examinedMax, visitor);
    while (Arrays.compareUnsigned(walk.at, end) < 0) {
      if (walk.ended || walk.examined >= examinedMax) {
        return new WalkEnd(walk.at, walk.shown);
      }
      if (!walk.overKept(end)) {
        walk.overStored(stretches.boundary(walk.at, end));
      }
    }
    return new WalkEnd(null, walk.shown);
  }

  /// The state of the scan of one page.
  private final class Walk {
    private final long readAt;
    private final int examinedMax;
    private final RowVisitor visitor;
    private byte[] record = new byte[INITIAL_VALUE_BYTES];

    /// The first key that the visitor has not been given.
    private byte[] at;

    private int examined;
    private long shown;
    private boolean ended;

    // The state of the current batch.
    private int batchRows;
    private long batchBytes;
    private long batchShown;
    private boolean batchLasts;

    Walk(byte[] start, long readAt, int examinedMax, RowVisitor visitor) {
      this.at = start;
      this.readAt = readAt;
      this.examinedMax = examinedMax;
      this.visitor = visitor;
    }

    /// Passes the cached run that starts at the current key to the visitor. Returns false if there
    /// is no usable run.
    boolean overKept(byte[] end) {
      Stretch stretch = stretches.around(at);
      if (stretch == null || stretch.endsAfter(end)) {
        return false;
      }
      Stretch.Rows kept = stretch.rows();
      if (!Arrays.equals(kept.start(), at)
          || kept.shown() > readAt
          || !visitor.accepts(kept.extract())) {
        return false;
      }
      stretches.cache().hit(stretch, readAt);
      at = kept.end();
      examined += kept.keys();
      shown = Math.max(shown, kept.shown());
      ended = !visitor.take(kept.extract());
      return true;
    }

    /// Reads some rows before `end` from RocksDB.
    void overStored(byte[] end) {
      ScanRange range =
          new ScanRange(
              at,
              end,
              false,
              readAt,
              MERGED_ROWS,
              PAGE_BYTES_MAX,
              false,
              key -> visitor.wants(key, key.length));
      try (Stretches.Watch watch = rows.watch(at, end)) {
        Snapshot snapshot = database.snapshot();
        List<HistoryCursor> history = List.of();
        try {
          if (readAt < writer.lastWrite(at, end)) {
            history = HistoryCursor.open(database, snapshot, range, examinedMax);
          }
          // Dropping SST files ignores snapshots, but does not affect open iterators.
          horizon.check(readAt);
          byte[] changed =
              history.stream().map(HistoryCursor::key).min(Arrays::compareUnsigned).orElse(end);
          if (!Arrays.equals(changed, at)) {
            overNewest(snapshot, changed, watch);
          } else {
            overPage(merged(snapshot, range, history), end);
          }
        } finally {
          history.forEach(HistoryCursor::close);
          database.release(snapshot);
        }
      }
    }

    private void overNewest(Snapshot snapshot, byte[] end, Stretches.Watch watch) {
      long deletion = Math.min(writer.maxDeletion(), readAt);
      shown = Math.max(shown, deletion);
      try (BoundedIterator iterator =
          new BoundedIterator(database, ColumnFamily.NEWEST, snapshot, at, end)) {
        boolean found = iterator.seekToFirst();
        if (!found) {
          at = end;
        }
        while (found && !ended && examined < examinedMax) {
          batchShown = deletion;
          int keys = batch(iterator);
          found = iterator.keyLength() > 0;
          byte[] next = found ? iterator.key() : end;
          if (batchRows > 0) {
            Extract extract = visitor.extract();
            if (batchLasts) {
              watch.offer(
                  new Stretch.Rows(at, next, keys, batchShown, extract), batchBytes, readAt);
            }
            ended = !visitor.take(extract);
          }
          stretches.cache().missed(keys);
          at = next;
          examined += keys;
          shown = Math.max(shown, batchShown);
        }
      }
    }

    /// Adds rows to a batch and advances past them. Returns the number of keys examined.
    private int batch(BoundedIterator iterator) {
      batchRows = 0;
      batchBytes = 0;
      batchLasts = true;
      int keys = 0;
      boolean more;
      do {
        more = row(iterator);
        keys++;
      } while (iterator.next() && more && keys < examinedMax);
      return keys;
    }

    private boolean row(BoundedIterator iterator) {
      if (!visitor.wants(iterator.keyBuffer(), iterator.keyLength())) {
        return true;
      }
      int length = iterator.value(record);
      if (length > record.length) {
        record = new byte[2 * length];
        length = iterator.value(record);
      }
      long timestamp = (long) Layout.LONG.get(record, 0);
      long expiresAt = (long) Layout.LONG.get(record, 8);
      // A batch with a newer or expiring row is not cacheable: a later read would see different
      // rows without any write.
      batchLasts &= timestamp <= readAt && expiresAt == 0;
      if (timestamp > readAt) {
        return true;
      }
      batchShown = Math.max(batchShown, timestamp);
      if (expiresAt != 0 && expiresAt <= HlcTimestamp.millisOf(readAt)) {
        return true;
      }
      batchRows++;
      batchBytes += length - Layout.NEWEST_HEADER;
      return visitor.add(
          iterator.keyBuffer(),
          iterator.keyLength(),
          record,
          Layout.NEWEST_HEADER,
          length - Layout.NEWEST_HEADER);
    }

    private ScanPage merged(Snapshot snapshot, ScanRange range, List<HistoryCursor> history) {
      try (NewestCursor newest =
          new NewestCursor(database, snapshot, range.start(), range.end(), false)) {
        newest.start();
        return new RangeMerge(range, newest, history, writer.maxDeletion()).page();
      }
    }

    private void overPage(ScanPage page, byte[] end) {
      shown = Math.max(shown, page.shown());
      List<ScanPage.Item> items = page.items();
      examined += items.size();
      stretches.cache().missed(items.size());
      for (int i = 0; i < items.size(); i++) {
        ScanPage.Item item = items.get(i);
        byte[] key = item.key();
        boolean more = visitor.add(key, key.length, item.value(), 0, item.value().length);
        if ((!more || i == items.size() - 1) && !visitor.take(visitor.extract())) {
          at = RangeMerge.successor(key);
          ended = true;
          return;
        }
      }
      byte[] resume = page.resumeKey();
      at = resume == null ? end : resume;
      ended = resume != null && items.size() < MERGED_ROWS;
    }
  }
}
