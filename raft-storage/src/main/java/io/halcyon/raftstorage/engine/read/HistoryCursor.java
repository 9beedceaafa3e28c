package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/// Iterates over one bucket of history by key, in either direction. A key's *candidate* is its
/// entry with the lowest superseded timestamp above the read timestamp. The cursor skips keys
/// without a candidate, but stops after a limited number of them. Otherwise each page of a scan
/// would iterate to the end of the range.
///
/// Used by one thread.
final class HistoryCursor implements AutoCloseable {
  private final BoundedIterator iterator;
  private final int passedMax;
  private final boolean reverse;
  private final long readAt;
  private boolean atEntry;
  private boolean valid;
  private byte[] key = new byte[0];
  private @Nullable HistoryEntry candidate;
  private long skipped;

  private HistoryCursor(BoundedIterator iterator, boolean reverse, long readAt, int passedMax) {
    this.passedMax = passedMax;
    this.iterator = iterator;
    this.reverse = reverse;
    this.readAt = readAt;
    try {
      this.atEntry = reverse ? iterator.seekToLast() : iterator.seekToFirst();
      advance();
    } catch (RuntimeException e) {
      iterator.close();
      throw e;
    }
  }

  /// Opens a cursor for each bucket that has keys of the range superseded after the read, in
  /// ascending order of buckets.
  ///
  /// @param passedMax maximum keys without a candidate that one step skips
  static List<HistoryCursor> open(
      Database database, Snapshot snapshot, ScanRange range, int passedMax) {
    List<HistoryCursor> cursors = new ArrayList<>();
    try {
      int bucket = Layout.bucket(range.readAt());
      for (int found : HistoryBuckets.from(database, snapshot, bucket)) {
        HistoryCursor cursor =
            new HistoryCursor(
                HistoryBuckets.iterate(database, snapshot, found, range.start(), range.end()),
                range.reverse(),
                range.readAt(),
                passedMax);
        if (cursor.valid()) {
          cursors.add(cursor);
        } else {
          cursor.close();
        }
      }
      return cursors;
    } catch (RuntimeException | Error e) {
      cursors.forEach(HistoryCursor::close);
      throw e;
    }
  }

  boolean valid() {
    return valid;
  }

  byte[] key() {
    return key;
  }

  @Nullable HistoryEntry candidate() {
    return candidate;
  }

  /// Returns the number of skipped entries that were not candidates.
  long skipped() {
    return skipped;
  }

  /// Moves to the next key that has a candidate, or stops earlier at the skip limit.
  void advance() {
    candidate = null;
    for (int passed = 0; atEntry && candidate == null && passed <= passedMax; passed++) {
      key = Layout.historyUserKey(iterator.keyBuffer(), iterator.keyLength());
      byte[] prefix = Arrays.copyOf(iterator.keyBuffer(), prefixLength());
      do {
        visit();
        atEntry = reverse ? iterator.prev() : iterator.next();
      } while (atEntry && samePrefix(prefix));
    }
    valid = candidate != null || atEntry;
  }

  /// The candidate is the first entry above the read timestamp in a forward scan, and the last one
  /// in a reverse scan.
  private void visit() {
    long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
    if (superseded > readAt && (candidate == null || reverse)) {
      if (candidate != null) {
        skipped++;
      }
      candidate = new HistoryEntry(superseded, iterator.value());
    } else {
      skipped++;
    }
  }

  private int prefixLength() {
    return iterator.keyLength() - Layout.TIMESTAMP_BYTES;
  }

  private boolean samePrefix(byte[] prefix) {
    return prefixLength() == prefix.length
        && Arrays.equals(iterator.keyBuffer(), 0, prefix.length, prefix, 0, prefix.length);
  }

  @Override
  public void close() {
    iterator.close();
  }
}
