package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Scans the column families without MVCC versions: intents, transaction records and the expiry
/// index.
///
/// Each scan uses one iterator, so it sees one consistent state. Thread-safe.
public final class RecordScanner {
  private final Database database;
  private final PointReader points;

  public RecordScanner(Database database, PointReader points) {
    this.database = database;
    this.points = points;
  }

  public List<StoredRecord> scan(
      ColumnFamily family, byte[] start, byte @Nullable [] end, int limit) {
    checkLimit(limit);
    List<StoredRecord> records = new ArrayList<>();
    try (BoundedIterator iterator = new BoundedIterator(database, family, null, start, end)) {
      boolean at = iterator.seekToFirst();
      while (at && records.size() < limit) {
        records.add(new StoredRecord(iterator.key(), iterator.value()));
        at = iterator.next();
      }
    }
    return records;
  }

  public List<StoredRecord> intents(
      byte[] start, byte @Nullable [] end, boolean reverse, int bytesMax) {
    List<StoredRecord> records = new ArrayList<>();
    try (BoundedIterator iterator =
        new BoundedIterator(database, ColumnFamily.INTENTS, null, start, end)) {
      boolean at = reverse ? iterator.seekToLast() : iterator.seekToFirst();
      for (long bytes = 0; at && bytes < bytesMax; bytes += records.getLast().bytes()) {
        records.add(new StoredRecord(iterator.key(), iterator.value()));
        at = reverse ? iterator.prev() : iterator.next();
      }
    }
    return records;
  }

  /// Returns keys whose newest version expired at or before `nowMillis`, in order of expiry.
  public List<ExpiredKey> expired(long nowMillis, int limit, Predicate<byte[]> owns) {
    checkLimit(limit);
    List<ExpiredKey> expired = new ArrayList<>();
    try (BoundedIterator iterator =
        new BoundedIterator(
            database, ColumnFamily.EXPIRY, null, new byte[0], Layout.millisKey(nowMillis + 1))) {
      boolean at = iterator.seekToFirst();
      while (at && expired.size() < limit) {
        addIfNewest(expired, iterator.key(), iterator.value(), owns);
        at = iterator.next();
      }
    }
    return expired;
  }

  /// The index is written in the same batch as the newest version, but the iterator's view may be
  /// slightly older.
  private void addIfNewest(
      List<ExpiredKey> expired, byte[] indexKey, byte[] value, Predicate<byte[]> owns) {
    long expiresAt = (long) Layout.LONG.get(indexKey, 0);
    byte[] key = Arrays.copyOfRange(indexKey, Layout.TIMESTAMP_BYTES, indexKey.length);
    long timestamp = (long) Layout.LONG.get(value, 0);
    if (owns.test(key) && points.newestTimestamp(key) == timestamp) {
      expired.add(new ExpiredKey(key, timestamp, expiresAt));
    }
  }

  private static void checkLimit(int limit) {
    if (limit < 1) {
      throw new HalcyonException(new Failure.Invalid("limit must be at least 1, not " + limit));
    }
  }
}
