package io.halcyon.raftstorage.engine.rocks;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Flushes the store with the largest memtables when the memtables of all stores approach their
/// shared limit.
///
/// RocksDB's write buffer manager enforces the limit by flushing the store that is being written,
/// however little it holds. Idle stores would keep the memory, and a busy one would write tiny SST
/// files. The manager acts at seven eighths of the limit, so this class acts at three quarters.
///
/// Thread-safe.
final class MemtableBudget {
  /// Small records take a few times their size in a memtable. The growth between two checks still
  /// fits in the one-eighth margin.
  private static final int CHECKS_PER_LIMIT = 64;

  private final long thresholdBytes;
  private final long checkEveryBytes;
  private final OpenStores stores;
  private final AtomicLong uncheckedBytes = new AtomicLong();
  private final ReentrantLock checking = new ReentrantLock();

  MemtableBudget(long limitBytes, OpenStores stores) {
    this.stores = stores;
    this.thresholdBytes = limitBytes / 4 * 3;
    this.checkEveryBytes = limitBytes / CHECKS_PER_LIMIT;
  }

  /// Counts a write to any store. May start a flush, but does not wait for it.
  void written(int bytes) {
    if (uncheckedBytes.addAndGet(bytes) >= checkEveryBytes && checking.tryLock()) {
      try {
        uncheckedBytes.set(0);
        flushLargestIfFull();
      } finally {
        checking.unlock();
      }
    }
  }

  private void flushLargestIfFull() {
    Map<Database, Long> sizes = new HashMap<>();
    stores.forEach(
        store -> sizes.put(store, store.property(StoreProperties.ACTIVE_MEMTABLE_BYTES)));
    if (sizes.values().stream().mapToLong(Long::longValue).sum() > thresholdBytes) {
      Database largest = Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()).getKey();
      OpenStores.ifOpen(largest, Database::beginFlush);
    }
  }
}
