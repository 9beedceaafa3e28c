package io.halcyon.raftstorage.engine;

import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the newest versions of a range with its superseded ones into one page of an export. Used
/// once, by one thread.
///
/// Of each key there is at most one record. Without a *since* timestamp it is the version at the
/// export's timestamp, if there is one that has not expired by then. With one it is that version if
/// it was written since, else the last deletion since; a version that was written since and has
/// expired is a deletion, because it must undo what an earlier backup has of the key.
final class ExportMerge {
  /// A page ends after so many keys even if few of them are exported, so that no request holds its
  /// thread for long.
  static final int EXAMINED_MAX = 50_000;

  private final ExportRange range;
  private final NewestCursor newest;
  private final List<SupersededCursor> history;
  private final long readMillis;
  private final RecordWriter records;

  /// @param history in ascending order of buckets
  ExportMerge(ExportRange range, NewestCursor newest, List<SupersededCursor> history) {
    this.range = range;
    this.newest = newest;
    this.history = history;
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
      if (range.owns().test(key)) {
        visit(key);
      }
      advance(key);
      examined++;
      key = nextKey();
    }
    return new ExportPage(records, null);
  }

  private byte @Nullable [] nextKey() {
    byte[] next = newest.valid() ? newest.key() : null;
    for (SupersededCursor cursor : history) {
      if (cursor.valid() && (next == null || Arrays.compareUnsigned(cursor.key(), next) < 0)) {
        next = cursor.key();
      }
    }
    return next;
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
    HistoryEntry entry = supersededLater(key);
    if (entry != null && entry.timestamp() <= range.readAt()) {
      if (entry.timestamp() > range.sinceTs()) {
        export(key, entry.timestamp(), entry.expiresAtMillis(), entry);
      }
      return;
    }
    long deletedAt = deletedAt(key);
    if (deletedAt > 0) {
      records.deletion(key, deletedAt);
    }
  }

  /// @param entry where the value is; null for the newest version
  private void export(byte[] key, long timestamp, long expiresAt, @Nullable HistoryEntry entry) {
    if (expiresAt == 0 || expiresAt > readMillis) {
      byte[] value = entry == null ? newest.value() : entry.value();
      records.version(key, timestamp, expiresAt, value);
    } else if (range.sinceTs() > 0) {
      records.deletion(key, timestamp);
    }
  }

  /// Returns the key's entry of the lowest bucket: the first that was superseded after the export.
  private @Nullable HistoryEntry supersededLater(byte[] key) {
    for (SupersededCursor cursor : history) {
      if (cursor.valid() && cursor.supersededLater() != null && Arrays.equals(cursor.key(), key)) {
        return cursor.supersededLater();
      }
    }
    return null;
  }

  private long deletedAt(byte[] key) {
    long last = 0;
    for (SupersededCursor cursor : history) {
      if (cursor.valid() && Arrays.equals(cursor.key(), key)) {
        last = Math.max(last, cursor.deletedAt());
      }
    }
    return last;
  }

  private void advance(byte[] key) {
    if (newest.valid() && Arrays.equals(newest.key(), key)) {
      newest.advance();
    }
    for (SupersededCursor cursor : history) {
      if (cursor.valid() && Arrays.equals(cursor.key(), key)) {
        cursor.advance();
      }
    }
  }
}
