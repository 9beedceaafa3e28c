package io.halcyon.raftstorage.engine.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// One store's part of the scan cache (docs/internals/mvcc-storage.md#scan-cache): non-overlapping
/// runs of `newest`.
///
/// Invariant: no key of a cached run has changed since the run was read. The writer reports each
/// key before it writes to RocksDB, first to the scans in progress and then to the map. A scan adds
/// a run to the map only if none of its keys was reported.
///
/// Thread-safe. The writer takes the cache's monitor only for keys in a cached run or a watched
/// range.
public final class CachedRuns {
  /// Shorter runs are not cached. Their keys are read again, and eventually become part of a longer
  /// run.
  static final int KEYS_MIN = 256;

  /// A shorter run is cached if its values total this size, like the vectors in one list of a
  /// vector index.
  private static final int VALUE_BYTES_MIN = 16 << 10;

  private final ScanCache cache;
  private final ConcurrentNavigableMap<byte[], CachedRun> runs =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private final List<Watch> watches = new CopyOnWriteArrayList<>();

  public CachedRuns(ScanCache cache) {
    this.cache = cache;
  }

  /// Returns the run that contains a key, or null.
  public @Nullable CachedRun containing(byte[] key) {
    Map.Entry<byte[], CachedRun> floor = runs.floorEntry(key);
    return floor != null && floor.getValue().endsAfter(key) ? floor.getValue() : null;
  }

  /// Returns the first key after `key` at which a run begins or ends, or `end` if that is lower.
  public byte[] boundary(byte[] key, byte[] end) {
    CachedRun around = containing(key);
    byte[] next = around == null ? runs.higherKey(key) : around.rows().end();
    return next != null && Arrays.compareUnsigned(next, end) < 0 ? next : end;
  }

  /// Returns the first runs that overlap a range, in key order, until they have `keysMax` keys.
  public List<CachedRun.Rows> leading(byte[] start, byte[] end, long keysMax) {
    CachedRun around = containing(start);
    List<CachedRun.Rows> found = new ArrayList<>();
    long keys = 0;
    for (CachedRun run : runs.tailMap(around == null ? start : around.rows().start()).values()) {
      if (keys >= keysMax || Arrays.compareUnsigned(run.rows().start(), end) >= 0) {
        break;
      }
      found.add(run.rows());
      keys += run.rows().keys();
    }
    return found;
  }

  public ScanCache cache() {
    return cache;
  }

  /// Invalidates a key that is about to change.
  void changing(byte[] buffer, int offset, int length) {
    if (watches.isEmpty() && runs.isEmpty()) {
      return;
    }
    byte[] key = Arrays.copyOfRange(buffer, offset, offset + length);
    for (Watch watch : watches) {
      watch.changing(key);
    }
    CachedRun around = containing(key);
    if (around != null) {
      cache.remove(around);
    }
  }

  /// Invalidates the keys from `first` to `last`, which are about to change.
  void changing(byte[] first, byte[] last) {
    for (Watch watch : watches) {
      if (Arrays.compareUnsigned(watch.start, last) <= 0
          && Arrays.compareUnsigned(first, watch.end) < 0) {
        watch.invalidate();
      }
    }
    CachedRun around = containing(first);
    if (around != null) {
      cache.remove(around);
    }
    runs.subMap(first, true, last, true).values().forEach(cache::remove);
  }

  /// Invalidates all runs, because any key may change or the store is closing.
  void invalidateAll() {
    watches.forEach(Watch::invalidate);
    runs.values().forEach(cache::remove);
  }

  /// Starts tracking the changes in a range; see {@link NewestRows#watch}.
  Watch watch(byte[] start, byte[] end) {
    Watch watch = new Watch(start, end);
    watches.add(watch);
    return watch;
  }

  private static boolean isInRange(byte[] key, byte[] start, byte[] end) {
    return Arrays.compareUnsigned(key, start) >= 0 && Arrays.compareUnsigned(key, end) < 0;
  }

  /// Tracks the keys of a range that change while the range is scanned.
  public final class Watch implements AutoCloseable {
    private static final int CHANGED_MAX = 64;

    private final byte[] start;
    private final byte[] end;

    // Both fields are guarded by the cache's monitor.
    private final List<byte[]> changed = new ArrayList<>();
    private volatile boolean invalid;

    private Watch(byte[] start, byte[] end) {
      this.start = start;
      this.end = end;
    }

    private void changing(byte[] key) {
      if (!invalid && isInRange(key, start, end)) {
        synchronized (cache) {
          changed.add(key);
          invalid |= changed.size() > CHANGED_MAX;
        }
      }
    }

    /// Marks the whole range as possibly changed.
    void invalidate() {
      synchronized (cache) {
        invalid = true;
      }
    }

    /// Caches rows that were read since the watch began, unless they have changed or overlap other
    /// runs.
    public void offer(CachedRun.Rows rows, long valueBytes, long readAt) {
      synchronized (cache) {
        if (invalid
            || (rows.keys() < KEYS_MIN && valueBytes < VALUE_BYTES_MIN)
            || changed.stream().anyMatch(key -> isInRange(key, rows.start(), rows.end()))) {
          return;
        }
        Map.Entry<byte[], CachedRun> before = runs.lowerEntry(rows.end());
        if (before == null || !before.getValue().endsAfter(rows.start())) {
          cache.offer(new CachedRun(runs, rows), null, readAt);
        } else if (rows.hasBoundsOf(before.getValue().rows())) {
          CachedRun earlier = before.getValue();
          cache.offer(new CachedRun(runs, rows.merge(earlier.rows())), earlier, readAt);
        }
      }
    }

    @Override
    public void close() {
      watches.remove(this);
    }
  }
}
