package io.halcyon.raftstorage.engine.cache;

import io.halcyon.raftstorage.engine.format.VersionSlice;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A process-wide cache of the most recently read or written records of `newest`. A hit costs a
/// tenth of a RocksDB get, even one served from memory.
///
/// All stores share one size limit, so a busy store can use the memory that others do not need.
/// Each row belongs to an *owner* id. A store invalidates all its rows at once by switching to a
/// new owner id. {@link NewestRows} keeps the cache consistent with the store.
///
/// Thread-safe: each ring is guarded by its own monitor.
public final class RowCache {
  private static final int RING_BYTES_MIN = 1 << 20;
  private static final int RINGS_MAX = 64;

  private final RowCacheStripe[] rings;
  private final AtomicInteger owners = new AtomicInteger();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /// @param bytes memory limit for rows, a power of two; 0 disables the cache. The hash table takes
  ///   an eighth more
  public RowCache(long bytes) {
    rings = new RowCacheStripe[bytes == 0 ? 0 : Math.clamp(bytes / RING_BYTES_MIN, 1, RINGS_MAX)];
    Arrays.setAll(rings, _ -> new RowCacheStripe(Math.toIntExact(bytes / rings.length)));
  }

  /// Returns a new owner id, which has no rows.
  int newOwner() {
    return owners.incrementAndGet();
  }

  /// Copies as much of a row's record as fits. Returns the record's full length, or {@link
  /// RowCacheStripe#MISSING}.
  int get(RowCacheStripe.CacheKey cacheKey, byte[] target) {
    int length = RowCacheStripe.MISSING;
    if (rings.length > 0) {
      RowCacheStripe ring = rings[cacheKey.ring(rings.length)];
      synchronized (ring) {
        length = ring.get(cacheKey, target);
      }
    }
    (length == RowCacheStripe.MISSING ? misses : hits).increment();
    return length;
  }

  /// Caches a row if `current` returns true. `current` is called under the lock that guards the
  /// row.
  ///
  /// @param row null if the key is absent
  void put(RowCacheStripe.CacheKey cacheKey, @Nullable VersionSlice row, BooleanSupplier current) {
    if (rings.length > 0) {
      RowCacheStripe ring = rings[cacheKey.ring(rings.length)];
      synchronized (ring) {
        if (current.getAsBoolean()) {
          ring.put(cacheKey, row);
        }
      }
    }
  }

  void remove(RowCacheStripe.CacheKey cacheKey) {
    if (rings.length > 0) {
      RowCacheStripe ring = rings[cacheKey.ring(rings.length)];
      synchronized (ring) {
        ring.remove(cacheKey);
      }
    }
  }

  public long hits() {
    return hits.sum();
  }

  public long misses() {
    return misses.sum();
  }
}
