package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.List;
import java.util.Map;
import org.rocksdb.Range;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/// Drops whole buckets of `history`, `outcomes` and `remembered`. SST files within the buckets are
/// deleted without being read, and one range deletion removes the rest.
///
/// The order of steps ensures that neither a concurrent reader nor a restart mistakes a dropped
/// version for an absent one. The horizon is raised in memory, then made durable by a flush, and
/// only then are files deleted. A crash can undo an unflushed range deletion, but those records are
/// below the horizon and are dropped again.
///
/// Callers are serialized by the lock of {@link ShardStore}.
public final class GarbageCollector {
  private final Database database;
  private final GcHorizon horizon;

  public GarbageCollector(Database database, GcHorizon horizon) {
    this.database = database;
    this.horizon = horizon;
  }

  /// Returns whether any bucket of history is entirely below `horizonTs`. If so, the caller must
  /// flush between {@link #raise} and {@link #dropHistory}.
  public boolean hasHistoryBelow(long horizonTs) {
    return hasBelow(ColumnFamily.HISTORY, Layout.bucket(horizonTs));
  }

  /// Estimates the size of the buckets of history from that of `fromTs` to the last that is
  /// entirely below `horizonTs`. Any thread may call this.
  public long historyBytes(long fromTs, long horizonTs) {
    int first = Layout.bucket(fromTs);
    int end = Layout.bucket(horizonTs);
    if (first >= end) {
      return 0;
    }
    try (Slice start = new Slice(Layout.bucketKey(first));
        Slice behind = new Slice(Layout.bucketKey(end))) {
      return database.rocks()
          .getApproximateSizes(
              database.handle(ColumnFamily.HISTORY),
              List.of(new Range(start, behind)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  /// Raises the horizon in memory and, not yet durably, in the store.
  public void raise(long horizonTs) {
    horizon.raise(horizonTs);
    byte[] value = new byte[8];
    Layout.LONG.set(value, 0, horizonTs);
    BatchBuffer batch = BatchBuffer.of(database);
    batch.put(ColumnFamily.META, MetaKeys.HORIZON, value);
    database.write(batch.serialize());
  }

  /// Drops the buckets of history that are entirely below `horizonTs`, which must be durable.
  public void dropHistory(long horizonTs) {
    drop(ColumnFamily.HISTORY, Layout.bucket(horizonTs));
  }

  /// Drops the buckets of outcomes that are entirely before `beforeMillis`. Older request ids are
  /// refused by their age, so nothing needs to be durable first.
  public void dropOutcomes(long beforeMillis) {
    int end = Layout.bucketOfMillis(Math.max(0, beforeMillis));
    if (hasBelow(ColumnFamily.OUTCOMES, end)) {
      if (end > outcomesDroppedBefore()) {
        BatchBuffer batch = BatchBuffer.of(database);
        batch.put(ColumnFamily.META, MetaKeys.OUTCOMES_DROPPED, Layout.bucketKey(end));
        database.write(batch.serialize());
      }
      drop(ColumnFamily.OUTCOMES, end);
    }
  }

  /// Returns, for each family, the first bucket from which nothing has been dropped. Any thread may
  /// call this.
  ///
  /// @param dedupHorizonMillis the replicated deduplication horizon
  /// @param outcomesFromMillis older outcomes may have been dropped without a record of that, by an
  ///   earlier release or just before a crash
  public Map<String, Integer> firstCompleteBuckets(
      long dedupHorizonMillis, long outcomesFromMillis) {
    int outcomes = Layout.bucketOfMillis(Math.max(dedupHorizonMillis, outcomesFromMillis));
    return Map.of(
        ColumnFamily.HISTORY.familyName(), Layout.bucket(horizon.get()),
        ColumnFamily.OUTCOMES.familyName(), Math.max(outcomes, outcomesDroppedBefore()),
        ColumnFamily.REMEMBERED.familyName(), Layout.bucketOfMillis(dedupHorizonMillis));
  }

  private int outcomesDroppedBefore() {
    byte[] bucket = database.get(ColumnFamily.META, MetaKeys.OUTCOMES_DROPPED);
    return bucket == null ? 0 : (int) Layout.INT.get(bucket, 0);
  }

  /// Drops the buckets of `remembered` that are entirely before the replicated deduplication
  /// horizon; reads already hide them. A crash can restore an older horizon, but the replica
  /// applies the newer one again before it can serve as leader.
  public void dropRemembered(long dedupHorizonMillis) {
    int end = Layout.bucketOfMillis(dedupHorizonMillis);
    if (hasBelow(ColumnFamily.REMEMBERED, end)) {
      drop(ColumnFamily.REMEMBERED, end);
    }
  }

  private boolean hasBelow(ColumnFamily family, int endBucket) {
    try (BoundedIterator iterator =
        new BoundedIterator(database, family, null, new byte[0], Layout.bucketKey(endBucket))) {
      return iterator.seekToFirst();
    }
  }

  private void drop(ColumnFamily family, int endBucket) {
    byte[] start = Layout.bucketKey(0);
    byte[] end = Layout.bucketKey(endBucket);
    if (database.fileDrops().tryLock()) {
      try {
        database.rocks().deleteFilesInRanges(database.handle(family), List.of(start, end), false);
      } catch (RocksDBException e) {
        throw database.failure(e);
      } finally {
        database.fileDrops().unlock();
      }
    }
    if (hasBelow(family, endBucket)) {
      BatchBuffer batch = BatchBuffer.of(database);
      batch.deleteRange(family, start, end);
      database.write(batch.serialize());
    }
  }
}
