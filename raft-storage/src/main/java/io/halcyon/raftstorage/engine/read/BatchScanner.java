package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.raftstorage.engine.cache.CachedRun;
import io.halcyon.raftstorage.engine.cache.CachedRuns;
import io.halcyon.raftstorage.engine.cache.DecodedBatch;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Snapshot;

/// Scans many rows of a range at a timestamp, in batches and through the scan cache. Runs that are
/// cached in {@link CachedRuns} are not read at all. The rows between them cost four native calls
/// each and no allocation. Only rows that were superseded after the timestamp are merged with
/// history, as in {@link RangeScanner}.
///
/// Thread-safe.
public final class BatchScanner {
  private static final int INITIAL_VALUE_BYTES = 1024;
  private static final long PAGE_BYTES_MAX = 4L << 20;

  /// The number of rows merged with history, starting at a changed key, before the scan looks for
  /// the next changed key.
  private static final int MERGED_ROWS = 1024;

  private final Database database;
  private final NewestRows rows;
  private final CachedRuns cachedRuns;
  private final GcHorizon horizon;

  private final WriteWatermarks watermarks;

  public BatchScanner(
      Database database, NewestRows rows, GcHorizon horizon, WriteWatermarks watermarks) {
    this.database = database;
    this.rows = rows;
    this.cachedRuns = rows.cachedRuns();
    this.horizon = horizon;
    this.watermarks = watermarks;
  }

  /// @param examinedMax the page ends with the batch that reaches this many keys, visible or not
  public BatchScanResult scan(
      byte[] start, byte[] end, long readAt, int examinedMax, RowVisitor visitor) {
    horizon.check(readAt);
    PageScan scan = new PageScan(start, readAt, examinedMax, visitor);
    while (Arrays.compareUnsigned(scan.at, end) < 0) {
      if (scan.ended || scan.examined >= examinedMax) {
        return new BatchScanResult(scan.at, scan.shown);
      }
      if (!scan.tryScanCached(end)) {
        scan.scanStored(cachedRuns.boundary(scan.at, end));
      }
    }
    return new BatchScanResult(null, scan.shown);
  }

  /// The state of the scan of one page.
  private final class PageScan {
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
    private boolean batchCacheable;

    PageScan(byte[] start, long readAt, int examinedMax, RowVisitor visitor) {
      this.at = start;
      this.readAt = readAt;
      this.examinedMax = examinedMax;
      this.visitor = visitor;
    }

    /// Passes the cached run that starts at the current key to the visitor. Returns false if there
    /// is no usable run.
    boolean tryScanCached(byte[] end) {
      CachedRun run = cachedRuns.containing(at);
      if (run == null || run.endsAfter(end)) {
        return false;
      }
      CachedRun.Rows cached = run.rows();
      if (!Arrays.equals(cached.start(), at)
          || cached.lastWriteTs() > readAt
          || !visitor.isUnmodifiedBefore(cached.end())
          || !visitor.accepts(cached.decoded())) {
        return false;
      }
      cachedRuns.cache().hit(run, readAt);
      at = cached.end();
      examined += cached.keys();
      shown = Math.max(shown, cached.lastWriteTs());
      ended = !visitor.take(cached.decoded());
      return true;
    }

    /// Reads some rows before `end` from RocksDB.
    void scanStored(byte[] end) {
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
      try (CachedRuns.Watch watch = rows.watch(at, end)) {
        Snapshot snapshot = database.snapshot();
        List<HistoryCursor> history = List.of();
        try {
          if (readAt < watermarks.lastWrite(at, end)) {
            history = HistoryCursor.open(database, snapshot, range, examinedMax);
          }
          // Dropping SST files ignores snapshots, but does not affect open iterators.
          horizon.check(readAt);
          byte[] changed =
              history.stream().map(HistoryCursor::key).min(Arrays::compareUnsigned).orElse(end);
          if (!Arrays.equals(changed, at)) {
            scanNewest(snapshot, changed, watch);
          } else {
            scanMergedPage(merged(snapshot, range, history), end);
          }
        } finally {
          history.forEach(HistoryCursor::close);
          database.release(snapshot);
        }
      }
    }

    private void scanNewest(Snapshot snapshot, byte[] end, CachedRuns.Watch watch) {
      long deletion = Math.min(watermarks.maxDeletion(), readAt);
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
            DecodedBatch decoded = visitor.finishBatch();
            if (batchCacheable && visitor.isUnmodifiedBefore(next)) {
              watch.offer(
                  new CachedRun.Rows(at, next, keys, batchShown, decoded), batchBytes, readAt);
            }
            ended = !visitor.take(decoded);
          }
          cachedRuns.cache().missed(keys);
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
      batchCacheable = true;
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
      batchCacheable &= timestamp <= readAt && expiresAt == 0;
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
        return new RangeMerge(range, newest, history, watermarks.maxDeletion()).page();
      }
    }

    private void scanMergedPage(ScanPage page, byte[] end) {
      shown = Math.max(shown, page.shown());
      List<ScanPage.Item> items = page.items();
      examined += items.size();
      cachedRuns.cache().missed(items.size());
      for (int i = 0; i < items.size(); i++) {
        ScanPage.Item item = items.get(i);
        byte[] key = item.key();
        boolean more = visitor.add(key, key.length, item.value(), 0, item.value().length);
        if ((!more || i == items.size() - 1) && !visitor.take(visitor.finishBatch())) {
          at = Layout.successor(key);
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
