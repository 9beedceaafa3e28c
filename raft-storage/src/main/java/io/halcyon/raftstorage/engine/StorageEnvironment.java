package io.halcyon.raftstorage.engine;

import java.util.EnumSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.HistogramType;
import org.rocksdb.LRUCache;
import org.rocksdb.Priority;
import org.rocksdb.RateLimiter;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;
import org.rocksdb.WriteBufferManager;

/// The resources that all stores of a process share: the block cache, the memtable budget (charged
/// to that cache), the row cache, the scan cache, the rate limiter for background writes,
/// statistics and background threads.
///
/// Thread-safe. Close it after the stores that were opened with it.
public final class StorageEnvironment implements AutoCloseable {
  private final StorageConfig config;
  private final Cache cache;
  private final RowCache rows;
  private final ScanCache scans;
  private final RecentWrites.Budget recentWrites =
      new RecentWrites.Budget(Runtime.getRuntime().maxMemory() / 64);
  private final ReadPool readPool = new ReadPool();
  private final WriteBufferManager writeBuffers;
  private final MemtableBudget memtables;
  private final @Nullable RateLimiter rateLimiter;
  private final @Nullable Statistics statistics;
  private final AtomicBoolean closed = new AtomicBoolean();

  private StorageEnvironment(StorageConfig config) {
    this.config = config;
    this.cache = new LRUCache(config.cacheBytes());
    this.rows = new RowCache(config.recentRowsBytes());
    this.scans = new ScanCache(config.scanCacheBytes());
    this.writeBuffers = new WriteBufferManager(config.writeBufferBytesMax(), cache);
    this.memtables = new MemtableBudget(config.writeBufferBytesMax());
    this.rateLimiter =
        config.compactionBytesPerSecond() == 0
            ? null
            : new RateLimiter(config.compactionBytesPerSecond());
    this.statistics =
        config.statistics()
            // Counters only: a histogram would cost each operation two clock reads.
            ? new Statistics(EnumSet.allOf(HistogramType.class))
            : null;
    Env env = Env.getDefault();
    env.setBackgroundThreads(config.backgroundJobs(), Priority.LOW);
    // With one thread, the flush of a quiet store would queue behind those of a busy one.
    env.setBackgroundThreads(Math.max(2, config.backgroundJobs() / 2), Priority.HIGH);
  }

  /// Allocates the shared parts; loads the native library on first use.
  public static StorageEnvironment open(StorageConfig config) {
    NativeLibrary.load();
    return new StorageEnvironment(config);
  }

  public StorageConfig config() {
    return config;
  }

  /// Returns the bytes in the block cache, memtables included.
  public long cacheUsedBytes() {
    return closed.get() ? 0 : cache.getUsage();
  }

  /// Returns the threads for reads that may wait for the disk.
  public Executor readThreads() {
    return readPool;
  }

  /// Returns how many gets and iterators were allowed to wait for the disk.
  public long blockingReads() {
    return readPool.blockingReads().sum();
  }

  ReadPool readPool() {
    return readPool;
  }

  Cache cache() {
    return cache;
  }

  MemtableBudget memtables() {
    return memtables;
  }

  RecentWrites.Budget recentWrites() {
    return recentWrites;
  }

  RowCache rows() {
    return rows;
  }

  ScanCache scans() {
    return scans;
  }

  /// Returns a counter over all stores, 0 without statistics.
  long ticker(TickerType type) {
    return statistics == null || closed.get() ? 0 : statistics.getTickerCount(type);
  }

  void shareWith(DBOptions options) {
    options.setEnv(Env.getDefault()).setWriteBufferManager(writeBuffers);
    if (rateLimiter != null) {
      options.setRateLimiter(rateLimiter);
    }
    if (statistics != null) {
      options.setStatistics(statistics);
    }
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    if (statistics != null) {
      statistics.close();
    }
    if (rateLimiter != null) {
      rateLimiter.close();
    }
    readPool.close();
    writeBuffers.close();
    cache.close();
  }
}
