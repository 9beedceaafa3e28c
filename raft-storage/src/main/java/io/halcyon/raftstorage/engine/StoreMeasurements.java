package io.halcyon.raftstorage.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.RangeSizes;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.util.function.Supplier;

/// The sizes and counters of a store. Threads and failures are as for {@link ShardStore}.
public final class StoreMeasurements {
  private final Database database;
  private final StoreGate gate;
  private final StoreWriter writer;
  private final GcHorizon horizon;

  StoreMeasurements(Database database, StoreWriter writer, GcHorizon horizon) {
    this.database = database;
    this.gate = database.gate();
    this.writer = writer;
    this.horizon = horizon;
  }

  public StoreStats stats() {
    return gate.call(() ->
        new StoreStats(
            database.property(ColumnFamily.NEWEST, StoreProperties.KEYS),
            database.property(StoreProperties.LIVE_BYTES),
            database.property(StoreProperties.SST_BYTES),
            database.property(StoreProperties.MEMTABLE_BYTES),
            database.property(ColumnFamily.HISTORY, StoreProperties.SST_BYTES)
                + database.property(ColumnFamily.HISTORY, StoreProperties.MEMTABLE_BYTES),
            writer.applied().index(),
            writer.durable().index(),
            horizon.get()));
  }

  /// Returns the approximate size of the newest versions of a range, in files and memtables.
  ///
  /// @param recordsMax bounds the work: how many records in memtables are measured; at least 1
  public long bytesOf(byte[] start, byte[] end, int recordsMax) {
    return gate.call(() -> RangeSizes.bytesOf(database, start, end, recordsMax));
  }

  /// Returns the part of {@link #bytesOf} that is in files. It reads only their indexes.
  public long bytesInFiles(byte[] start, byte[] end) {
    return gate.call(() -> RangeSizes.bytesInFiles(database, start, end));
  }

  /// Returns one of RocksDB's integer properties summed over the families; 0 when closed or failed.
  public long property(String name) {
    return measured(() -> database.property(name));
  }

  /// Returns the number of tables at a level; 0 when closed or failed.
  public long filesAtLevel(int level) {
    return measured(() -> database.filesAtLevel(level));
  }

  /// Returns how many records of ingested files were copied since the store was opened.
  public long copiedRecords() {
    return writer.copiedRecords();
  }

  /// Returns the size of the files in which appended rows have bypassed the memtable since the
  /// store was opened.
  public long linkedBytes() {
    return writer.linkedBytes();
  }

  /// Returns how many iterators this store has opened.
  public long iteratorsOpened() {
    return database.iteratorsOpened();
  }

  private long measured(Supplier<Long> measure) {
    try {
      return gate.call(measure);
    } catch (HalcyonException _) {
      // A gauge must not throw; the failure is reported where it happened.
      return 0;
    }
  }
}
