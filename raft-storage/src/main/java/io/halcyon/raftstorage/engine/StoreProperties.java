package io.halcyon.raftstorage.engine;

import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/// Names of the RocksDB properties that are reported.
final class StoreProperties {
  static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";
  static final String ACTIVE_MEMTABLE_BYTES = "rocksdb.cur-size-active-mem-table";
  static final String WRITES_STOPPED = "rocksdb.is-write-stopped";
  static final String DELAYED_WRITE_RATE = "rocksdb.actual-delayed-write-rate";
  static final String PENDING_COMPACTION_BYTES = "rocksdb.estimate-pending-compaction-bytes";
  static final String LIVE_BYTES = "rocksdb.estimate-live-data-size";
  static final String SST_BYTES = "rocksdb.total-sst-files-size";
  static final String KEYS = "rocksdb.estimate-num-keys";
  static final int LEVELS = 7;

  private StoreProperties() {}

  static String filesAtLevel(int level) {
    return "rocksdb.num-files-at-level" + level;
  }

  static long bytesOf(Database database, byte[] start, byte[] end) {
    try (Slice first = new Slice(start);
        Slice behind = new Slice(end)) {
      return database.rocks()
          .getApproximateSizes(
              database.handle(ColumnFamily.NEWEST),
              List.of(new Range(first, behind)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }
}
