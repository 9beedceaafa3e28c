package io.halcyon.raftstorage.engine.export;

import io.halcyon.core.backup.RecordWriter;
import io.halcyon.raftstorage.engine.export.SpanLog.Span;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.read.NewestCursor;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// One page of every version and deletion between two timestamps, by key and then by timestamp.
///
/// It merges the history since the first timestamp (see {@link ChangeScanner}) with the newest
/// versions that {@link RecentWrites} points to. A page may end among the versions of one key.
///
/// Used once, by one thread.
final class VersionExport implements AutoCloseable {
  private final ExportRange range;
  private final long resumeTs;
  private final @Nullable Queue<Span> written;
  private final NewestCursor newest;
  private final List<BoundedIterator> opened = new ArrayList<>();
  private final Queue<Bucket> history =
      new PriorityQueue<>(
          Comparator.comparing(Bucket::key, Arrays::compareUnsigned)
              .thenComparingLong(Bucket::supersededTs));
  private final RecordWriter records = new RecordWriter(64 << 10);
  private int examined;

  /// The current key's changes up to this timestamp are already exported, or out of range.
  private long doneTs;

  /// An iterator over one bucket of history, with its current entry.
  private record Bucket(BoundedIterator iterator, byte[] key, long supersededTs) {}

  /// @param resumeTs an earlier page has the changes of the range's first key up to this timestamp
  /// @param written see {@link RecentWrites#after}; null to read all newest versions
  VersionExport(
      Database database,
      Snapshot snapshot,
      ExportRange range,
      long resumeTs,
      @Nullable Queue<Span> written) {
    this.range = range;
    this.resumeTs = resumeTs;
    this.written = written;
    // Reading ahead would be wasted on single keys.
    var caching = written == null ? BoundedIterator.Caching.BYPASS : BoundedIterator.Caching.FILL;
    this.newest =
        new NewestCursor(
            new BoundedIterator(
                database, ColumnFamily.NEWEST, snapshot, range.start(), range.end(), caching),
            false);
  }

  /// Adds an iterator over a bucket of history, which this export closes.
  void add(BoundedIterator bucket) {
    opened.add(bucket);
    if (bucket.seekToFirst()) {
      enqueue(bucket);
    }
  }

  private void enqueue(BoundedIterator bucket) {
    byte[] stored = bucket.keyBuffer();
    int length = bucket.keyLength();
    history.add(
        new Bucket(
            bucket,
            Layout.historyUserKey(stored, length),
            Layout.historySuperseded(stored, length)));
  }

  VersionPage page() {
    newest.start();
    for (byte[] key = nextKey(); key != null; key = nextKey()) {
      doneTs = Math.max(range.sinceTs(), Arrays.equals(key, range.start()) ? resumeTs : 0);
      if (examined >= ExportMerge.EXAMINED_MAX || !export(key)) {
        return new VersionPage(new ExportPage(records, key), doneTs, examined);
      }
    }
    return new VersionPage(new ExportPage(records, null), 0, examined);
  }

  private byte @Nullable [] nextKey() {
    Bucket bucket = history.peek();
    if (!seekWritten()) {
      return bucket == null ? null : bucket.key();
    }
    return bucket == null || Arrays.compareUnsigned(newest.key(), bucket.key()) < 0
        ? newest.key()
        : bucket.key();
  }

  /// Skips newest versions that are known to be too old; returns whether any is left.
  private boolean seekWritten() {
    while (written != null && newest.valid()) {
      Span span = written.peek();
      if (span == null) {
        return false;
      } else if (Arrays.compareUnsigned(newest.key(), span.last()) > 0) {
        written.remove();
      } else if (Arrays.compareUnsigned(newest.key(), span.first()) < 0) {
        newest.seek(span.first());
      } else {
        break;
      }
    }
    return newest.valid();
  }

  /// Returns false if the page is full before the key's last change.
  private boolean export(byte[] key) {
    long after = range.owns().test(key) ? doneTs : Long.MAX_VALUE;
    while (!history.isEmpty() && Arrays.equals(history.element().key(), key)) {
      Bucket bucket = history.remove();
      examined++;
      if (bucket.supersededTs() > after && !exportSuperseded(bucket, after)) {
        return false;
      }
      if (bucket.iterator().next()) {
        enqueue(bucket.iterator());
      }
    }
    if (newest.valid() && Arrays.equals(newest.key(), key)) {
      examined++;
      if (wanted(newest.timestamp(), after)) {
        if (!admit(newest.timestamp())) {
          return false;
        }
        records.version(key, newest.timestamp(), newest.expiresAtMillis(), newest.value());
      }
      newest.advance();
    }
    return true;
  }

  private boolean exportSuperseded(Bucket bucket, long after) {
    HistoryEntry entry = new HistoryEntry(bucket.supersededTs(), bucket.iterator().value());
    if (wanted(entry.timestamp(), after)) {
      if (!admit(entry.timestamp())) {
        return false;
      }
      records.version(bucket.key(), entry.timestamp(), entry.expiresAtMillis(), entry.value());
    }
    if (entry.supersededByDelete() && wanted(entry.supersededTs(), after)) {
      if (!admit(entry.supersededTs())) {
        return false;
      }
      records.deletion(bucket.key(), entry.supersededTs());
    }
    return true;
  }

  private boolean wanted(long timestamp, long after) {
    return timestamp > after && timestamp <= range.readAt();
  }

  /// Returns whether a change of the current key goes into this page.
  private boolean admit(long timestamp) {
    if (timestamp > doneTs && records.size() >= range.limitBytes()) {
      return false;
    }
    doneTs = timestamp;
    return true;
  }

  @Override
  public void close() {
    opened.forEach(BoundedIterator::close);
    newest.close();
  }
}
