package io.halcyon.raftstorage.engine;

import io.halcyon.raftstorage.engine.rocks.RocksSettings;

/// Settings of what all stores of a process share, prefix `node.storage`. `DEFAULT` suits a node of
/// less than 512 MiB.
///
/// @param cacheBytes block cache, index and filter blocks included; memtables are charged to it, so
///   it bounds most of what RocksDB holds
/// @param writeBufferBytesMax memtables of all stores together; at three quarters of it the store
///   with the largest is flushed
/// @param shardWriteBufferBytes memtable of one column family before it is flushed, at most; each
///   replica takes up to a third less, so that those of a shard do not flush at the same time. SST
///   files have this size, from 16 to 64 MiB
/// @param recentRowsBytes heap for the row cache, shared by all stores; a power of two of at least
///   64 KiB, or 0 for none
/// @param scanCacheBytes heap for the scan cache, which holds columns of long SQL range scans,
///   shared by all stores; 0 for none
/// @param compactionBytesPerSecond limit of flush and compaction writes; 0 for none
/// @param backgroundJobs maximum concurrent flushes and compactions
/// @param openFilesMax files that one store keeps open, each of 4 to 64 MiB; a read of another
///   costs several times as much. All stores together keep at most half of the process's limit
/// @param statistics whether RocksDB counts cache hits, stalls and the like
public record StorageConfig(
    long cacheBytes,
    long writeBufferBytesMax,
    long shardWriteBufferBytes,
    long recentRowsBytes,
    long scanCacheBytes,
    long compactionBytesPerSecond,
    int backgroundJobs,
    int openFilesMax,
    boolean statistics)
    implements RocksSettings {
  private static final long MIB = 1024 * 1024;

  /// Every fourth flush rewrites the files that its keys span, which in a small store are all. That
  /// cost for each write is inversely proportional to this size.
  private static final long SHARD_WRITE_BUFFER_BYTES = 16 * MIB;

  public static final StorageConfig DEFAULT =
      new StorageConfig(
          128 * MIB,
          48 * MIB,
          SHARD_WRITE_BUFFER_BYTES,
          32 * MIB,
          16 * MIB,
          256 * MIB,
          2,
          2048,
          true);

  public StorageConfig {
    atLeast("node.storage.cache-bytes", cacheBytes, MIB);
    atLeast("node.storage.write-buffer-bytes-max", writeBufferBytesMax, MIB);
    atLeast("node.storage.shard-write-buffer-bytes", shardWriteBufferBytes, 64 * 1024);
    if (recentRowsBytes != 0
        && (recentRowsBytes < 64 * 1024
            || Long.bitCount(recentRowsBytes) != 1
            || recentRowsBytes > 1024 * MIB)) {
      throw new IllegalArgumentException(
          "node.storage.recent-rows-bytes = "
              + recentRowsBytes
              + " is neither 0 nor a power of two from 64 KiB to 1 GiB");
    }
    atLeast("node.storage.scan-cache-bytes", scanCacheBytes, 0);
    atLeast("node.storage.compaction-bytes-per-second", compactionBytesPerSecond, 0);
    atLeast("node.storage.background-jobs", backgroundJobs, 1);
    atLeast("node.storage.open-files-max", openFilesMax, 16);
    // Lowering only the shared limit is no error; that limit then causes the flushes.
    if (shardWriteBufferBytes > Math.max(writeBufferBytesMax, SHARD_WRITE_BUFFER_BYTES)) {
      throw new IllegalArgumentException(
          "node.storage.shard-write-buffer-bytes = "
              + shardWriteBufferBytes
              + " exceeds node.storage.write-buffer-bytes-max = "
              + writeBufferBytesMax);
    }
  }

  private static void atLeast(String key, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(key + " = " + value + " is less than " + least);
    }
  }
}
