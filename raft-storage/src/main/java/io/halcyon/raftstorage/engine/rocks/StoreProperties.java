package io.halcyon.raftstorage.engine.rocks;

/// Names of the RocksDB properties that are reported.
public final class StoreProperties {
  public static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";
  static final String ACTIVE_MEMTABLE_BYTES = "rocksdb.cur-size-active-mem-table";
  static final String WRITES_STOPPED = "rocksdb.is-write-stopped";
  static final String DELAYED_WRITE_RATE = "rocksdb.actual-delayed-write-rate";
  public static final String PENDING_COMPACTION_BYTES = "rocksdb.estimate-pending-compaction-bytes";
  public static final String COMPACTION_PENDING = "rocksdb.compaction-pending";
  public static final String LIVE_BYTES = "rocksdb.estimate-live-data-size";
  public static final String SST_BYTES = "rocksdb.total-sst-files-size";
  public static final String KEYS = "rocksdb.estimate-num-keys";
  public static final int LEVELS = 7;

  private StoreProperties() {}

  public static String filesAtLevel(int level) {
    return "rocksdb.num-files-at-level" + level;
  }
}
