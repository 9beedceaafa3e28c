package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Raw access to the records, other than current versions, that can hold deleted data. Threads and
/// failures are as for {@link ShardStore}.
public final class ErasableRecords {
  /// A column family; {@link ColumnFamily} has the layouts.
  public enum Family {
    INTENTS(ColumnFamily.INTENTS),
    TXNS(ColumnFamily.TXNS),
    REMEMBERED(ColumnFamily.REMEMBERED),
    OUTCOMES(ColumnFamily.OUTCOMES),
    HISTORY(ColumnFamily.HISTORY);

    private final ColumnFamily stored;

    Family(ColumnFamily stored) {
      this.stored = stored;
    }

    /// Returns the family's code in log entries.
    public byte code() {
      return stored.code();
    }
  }

  private final Database database;
  private final StoreWriter writer;

  public ErasableRecords(Database database, StoreWriter writer) {
    this.database = database;
    this.writer = writer;
  }

  /// Returns the first key of the bucket that contains a time.
  public static byte[] bucketStart(long millis) {
    return Layout.bucketKey(Layout.bucketOfMillis(millis));
  }

  /// Returns the first key after the bucket that contains a time.
  public static byte[] bucketEnd(long millis) {
    return Layout.bucketKey(Layout.bucketOfMillis(millis) + 1);
  }

  /// Visits about `bytesMax` of the keys and values in a range.
  ///
  /// @return the next key; null at the end of the range
  public byte @Nullable [] read(
      Family family,
      byte[] start,
      byte @Nullable [] end,
      int bytesMax,
      BiConsumer<byte[], byte[]> visitor) {
    database.gate().enter();
    try (var records =
        new BoundedIterator(
            database, family.stored, null, start, end, BoundedIterator.Caching.BYPASS)) {
      long bytes = 0;
      for (boolean valid = records.seekToFirst(); valid; valid = records.next()) {
        if (bytes >= bytesMax) {
          return records.key();
        }
        byte[] value = records.value();
        bytes += records.keyLength() + value.length;
        visitor.accept(records.key(), value);
      }
      return null;
    } finally {
      database.gate().leave();
    }
  }

  /// Deletes the buckets that are entirely below the GC horizon or the deduplication horizon,
  /// whichever applies to the family. Unlike garbage collection it does not flush, so the apply
  /// thread may call it.
  public void deleteOldBuckets() {
    database.gate().enter();
    try {
      byte[] first = Layout.bucketKey(0);
      byte[] requests = bucketStart(writer.forgottenBeforeMillis());
      // The stored horizon, which reaches the disk no later than this deletion does.
      byte[] stored = database.get(ColumnFamily.META, MetaKeys.HORIZON);
      long horizon = stored == null ? 0 : (long) Layout.LONG.get(stored, 0);
      BatchBuffer batch = BatchBuffer.of(database);
      batch.deleteRange(ColumnFamily.HISTORY, first, Layout.bucketKey(Layout.bucket(horizon)));
      batch.deleteRange(ColumnFamily.OUTCOMES, first, requests);
      batch.deleteRange(ColumnFamily.REMEMBERED, first, requests);
      database.write(batch.serialize());
    } finally {
      database.gate().leave();
    }
  }
}
