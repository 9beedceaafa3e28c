package io.halcyon.raftstorage.engine.export;

import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.read.NewestCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Merges the newest and the superseded versions of a range into one page of an export. Used once,
/// by one thread.
///
/// The page has at most one record per key. A full export contains the version at the export's
/// timestamp, unless that has expired by then. An incremental export contains that version if it
/// was written after the *since* timestamp, and otherwise the last deletion after it. A version
/// that was written since and has expired is exported as a deletion, because it must override the
/// key's value in an earlier backup.
final class ExportMerge {
  /// A page ends after this many keys even if few are exported, so that no request holds its thread
  /// for long.
  static final int EXAMINED_MAX = 50_000;

  private final ExportRange range;
  private final NewestCursor newest;

  /// A heap, because a day of history has 1,300 buckets, too many to compare for each key.
  private final Queue<SupersededCursor> history =
      new PriorityQueue<>(Comparator.comparing(SupersededCursor::key, Arrays::compareUnsigned));

  /// The cursors that are at the current key, and therefore not in the queue.
  private final List<SupersededCursor> atKey = new ArrayList<>();

  private final long readMillis;
  private final RecordWriter records;

  ExportMerge(ExportRange range, NewestCursor newest, List<SupersededCursor> history) {
    this.range = range;
    this.newest = newest;
    history.stream().filter(SupersededCursor::valid).forEach(this.history::add);
    this.readMillis = HlcTimestamp.millisOf(range.readAt());
    this.records = new RecordWriter(Math.min(range.limitBytes(), 2 << 20) + 4096);
  }

  ExportPage page() {
    int examined = 0;
    byte[] key = nextKey();
    while (key != null) {
      if (records.size() >= range.limitBytes() || examined >= EXAMINED_MAX) {
        return new ExportPage(records, key);
      }
      while (!history.isEmpty() && Arrays.equals(history.element().key(), key)) {
        atKey.add(history.remove());
      }
      if (range.owns().test(key)) {
        visit(key);
      }
      examined += Math.max(1, atKey.size());
      advance(key);
      key = nextKey();
    }
    return new ExportPage(records, null);
  }

  private byte @Nullable [] nextKey() {
    byte[] next = newest.valid() ? newest.key() : null;
    SupersededCursor cursor = history.peek();
    return cursor != null && (next == null || Arrays.compareUnsigned(cursor.key(), next) < 0)
        ? cursor.key()
        : next;
  }

  private void visit(byte[] key) {
    if (newest.valid()
        && newest.timestamp() <= range.readAt()
        && Arrays.equals(newest.key(), key)) {
      if (newest.timestamp() > range.sinceTs()) {
        export(key, newest.timestamp(), newest.expiresAtMillis(), null);
      }
      return;
    }
    HistoryEntry entry = supersededLater();
    if (entry != null && entry.timestamp() <= range.readAt()) {
      if (entry.timestamp() > range.sinceTs()) {
        export(key, entry.timestamp(), entry.expiresAtMillis(), entry);
      }
      return;
    }
    long deletedAt = deletedAt();
    if (deletedAt > 0) {
      records.deletion(key, deletedAt);
    }
  }

  /// @param entry the history entry that holds the value; null for the newest version
  private void export(byte[] key, long timestamp, long expiresAt, @Nullable HistoryEntry entry) {
    if (expiresAt == 0 || expiresAt > readMillis) {
      byte[] value = entry == null ? newest.value() : entry.value();
      records.version(key, timestamp, expiresAt, value);
    } else if (range.sinceTs() > 0) {
      records.deletion(key, timestamp);
    }
  }

  /// Returns the current key's first entry that was superseded after the export's timestamp.
  private @Nullable HistoryEntry supersededLater() {
    HistoryEntry first = null;
    for (SupersededCursor cursor : atKey) {
      HistoryEntry entry = cursor.supersededLater();
      if (entry != null && (first == null || entry.supersededTs() < first.supersededTs())) {
        first = entry;
      }
    }
    return first;
  }

  private long deletedAt() {
    long last = 0;
    for (SupersededCursor cursor : atKey) {
      last = Math.max(last, cursor.deletedAt());
    }
    return last;
  }

  private void advance(byte[] key) {
    if (newest.valid() && Arrays.equals(newest.key(), key)) {
      newest.advance();
    }
    for (SupersededCursor cursor : atKey) {
      cursor.advance();
      if (cursor.valid()) {
        history.add(cursor);
      }
    }
    atKey.clear();
  }
}
