package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.core.runtime.Machine;
import java.util.EnumSet;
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

/// The native memory and the threads that all databases of a process share: the block cache, the
/// memtable budget (charged to that cache), the rate limiter for background writes, statistics,
/// background threads and the read pool.
///
/// Thread-safe. Close it after the databases that were opened with it.
public final class RocksResources implements AutoCloseable {
  private static final double HIGH_PRIORITY_RATIO = 0.5;

  private final RocksSettings settings;
  private final Cache cache;
  private final ReadPool readPool = new ReadPool();
  private final WriteBufferManager writeBuffers;
  private final OpenStores stores;
  private final MemtableBudget memtables;
  private final @Nullable RateLimiter rateLimiter;
  private final @Nullable Statistics statistics;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RocksResources(RocksSettings settings, long processFilesMax) {
    this.settings = settings;
    // Without a pool for the blocks that were hit again, one scan would evict them all.
    this.cache = new LRUCache(settings.cacheBytes(), -1, false, HIGH_PRIORITY_RATIO);
    this.writeBuffers = new WriteBufferManager(settings.writeBufferBytesMax(), cache);
    this.stores = new OpenStores(settings, processFilesMax);
    this.memtables = new MemtableBudget(settings.writeBufferBytesMax(), stores);
    this.rateLimiter =
        settings.compactionBytesPerSecond() == 0
            ? null
            : new RateLimiter(settings.compactionBytesPerSecond());
    this.statistics =
        settings.statistics()
            // Counters only: a histogram would cost each operation two clock reads.
            ? new Statistics(EnumSet.allOf(HistogramType.class))
            : null;
    Env env = Env.getDefault();
    env.setBackgroundThreads(settings.backgroundJobs(), Priority.LOW);
    // With one thread, the flush of a quiet store would queue behind those of a busy one.
    env.setBackgroundThreads(Math.max(2, settings.backgroundJobs() / 2), Priority.HIGH);
  }

  /// Allocates the resources; loads the native library on first use.
  public static RocksResources open(RocksSettings settings, Machine machine) {
    NativeLibrary.load();
    return new RocksResources(settings, machine.openFilesMax());
  }

  RocksSettings settings() {
    return settings;
  }

  /// Returns the bytes in the block cache, memtables included.
  public long cacheUsedBytes() {
    return closed.get() ? 0 : cache.getUsage();
  }

  public ReadPool readPool() {
    return readPool;
  }

  Cache cache() {
    return cache;
  }

  OpenStores stores() {
    return stores;
  }

  MemtableBudget memtables() {
    return memtables;
  }

  /// Returns a counter over all stores, 0 without statistics.
  public long ticker(TickerType type) {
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
