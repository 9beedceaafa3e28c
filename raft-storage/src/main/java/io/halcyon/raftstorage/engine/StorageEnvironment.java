package io.halcyon.raftstorage.engine;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.cache.RowCache;
import io.halcyon.raftstorage.engine.cache.ScanCache;
import io.halcyon.raftstorage.engine.export.RecentWrites;
import io.halcyon.raftstorage.engine.rocks.RocksResources;
import java.util.concurrent.Executor;

/// What all stores of a process share: RocksDB's native resources and, on the heap, the row cache,
/// the scan cache and the budgets for indexes of recent writes and for cached intent batches.
///
/// Thread-safe. Close it after the stores that were opened with it.
public final class StorageEnvironment implements AutoCloseable {
  private final StorageConfig config;
  private final RocksResources rocks;
  private final RowCache rows;
  private final ScanCache scans;
  private final RecentWrites.Budget recentWrites;
  private final MemoryPool batchCaches;

  private StorageEnvironment(StorageConfig config, Machine machine) {
    this.config = config;
    this.rocks = RocksResources.open(config, machine);
    this.recentWrites = new RecentWrites.Budget(machine.heapBytes() / 64);
    this.batchCaches = new MemoryPool(machine.heapBytes() / 32);
    this.rows = new RowCache(config.recentRowsBytes());
    this.scans = new ScanCache(config.scanCacheBytes());
  }

  /// Allocates the shared parts; loads the native library on first use.
  public static StorageEnvironment open(StorageConfig config) {
    return open(config, Machine.current());
  }

  /// As {@link #open(StorageConfig)}, within the limits of `machine`.
  public static StorageEnvironment open(StorageConfig config, Machine machine) {
    return new StorageEnvironment(config, machine);
  }

  public StorageConfig config() {
    return config;
  }

  /// Returns the bytes in the block cache, memtables included.
  public long cacheUsedBytes() {
    return rocks.cacheUsedBytes();
  }

  /// Returns the threads for reads that may wait for the disk.
  public Executor readThreads() {
    return rocks.readPool();
  }

  /// Returns how many gets and iterators were allowed to wait for the disk.
  public long blockingReads() {
    return rocks.readPool().blockingReads().sum();
  }

  public RocksResources rocks() {
    return rocks;
  }

  RecentWrites.Budget recentWrites() {
    return recentWrites;
  }

  MemoryPool batchCaches() {
    return batchCaches;
  }

  public RowCache rows() {
    return rows;
  }

  public ScanCache scans() {
    return scans;
  }

  @Override
  public void close() {
    rocks.close();
  }
}
