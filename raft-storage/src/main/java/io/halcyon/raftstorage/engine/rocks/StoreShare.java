package io.halcyon.raftstorage.engine.rocks;

/// What one store may use of the resources that RocksDB limits only for each store.
///
/// A memtable allocates its filter and a block with its first record. At full size, those of thirty
/// stores would fill the node's budget for memtables, and every few writes would cause a flush.
///
/// @param openFiles SST and blob files that the store keeps open
/// @param filterRatio the size of a memtable's Bloom filter, as a fraction of the memtable's limit
/// @param arenaBlockBytes the unit in which a memtable allocates
record StoreShare(int openFiles, double filterRatio, long arenaBlockBytes) {
  /// RocksDB raises a lower limit to this.
  private static final int OPEN_FILES_MIN = 20;

  /// About 12 bits for a record of 75 bytes.
  private static final double FILTER_RATIO_MAX = 0.02;

  private static final long ARENA_BLOCK_BYTES_MIN = 8 << 10;
  private static final long ARENA_BLOCK_BYTES_MAX = 128 << 10;

  /// The families that have a filter.
  private static final int FILTERS = 3;

  /// The families with large blocks that a busy store writes.
  private static final int BLOCKS = 4;

  /// Returns the share of each of `stores` stores. Together they get half of the process's files,
  /// and of the memtables' budget a sixth for filters and an eighth for partly used blocks.
  static StoreShare of(RocksSettings settings, long processFilesMax, int stores) {
    long memtableBytes = settings.writeBufferBytesMax() / stores;
    long files = Math.max(OPEN_FILES_MIN, processFilesMax / 2 / stores);
    return new StoreShare(
        (int) Math.min(settings.openFilesMax(), files),
        Math.min(
            FILTER_RATIO_MAX, memtableBytes / 6.0 / FILTERS / settings.shardWriteBufferBytes()),
        Long.highestOneBit(
            Math.clamp(memtableBytes / 8 / BLOCKS, ARENA_BLOCK_BYTES_MIN, ARENA_BLOCK_BYTES_MAX)));
  }
}
