package io.halcyon.raftstorage.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// What is kept of one store's walks (docs/internals/mvcc-storage.md#scan-cache): stretches of
/// `newest` that do not overlap.
///
/// Invariant: no key of a stretch that is found here has changed since it was read. The writer
/// tells of each key before RocksDB has it, first the walks under way and then the map; a walk puts
/// a stretch into the map only if it has been told of none of its keys.
///
/// Thread-safe. The writer takes the cache's monitor only for keys that concern somebody.
final class Stretches {
  /// Fewer keys are read again, and so become part of a longer stretch sooner or later.
  static final int KEYS_MIN = 256;

  /// Unless their values are as large as this, like the vectors of one list of an index.
  private static final int VALUE_BYTES_MIN = 16 << 10;

  private final ScanCache cache;
  private final ConcurrentNavigableMap<byte[], Stretch> kept =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private final List<Watch> watches = new CopyOnWriteArrayList<>();

  Stretches(ScanCache cache) {
    this.cache = cache;
  }

  /// Returns the stretch in which a key lies; null if there is none.
  @Nullable Stretch around(byte[] key) {
    Map.Entry<byte[], Stretch> floor = kept.floorEntry(key);
    return floor != null && floor.getValue().endsAfter(key) ? floor.getValue() : null;
  }

  /// Returns the first key after this one at which a stretch begins or ends, `end` at the latest.
  byte[] boundary(byte[] key, byte[] end) {
    Stretch around = around(key);
    byte[] next = around == null ? kept.higherKey(key) : around.rows().end();
    return next != null && Arrays.compareUnsigned(next, end) < 0 ? next : end;
  }

  ScanCache cache() {
    return cache;
  }

  /// Takes note that a key is about to change.
  void changing(byte[] buffer, int offset, int length) {
    if (watches.isEmpty() && kept.isEmpty()) {
      return;
    }
    byte[] key = Arrays.copyOfRange(buffer, offset, offset + length);
    for (Watch watch : watches) {
      watch.changing(key);
    }
    Stretch around = around(key);
    if (around != null) {
      cache.remove(around);
    }
  }

  /// Takes note that any keys from `first` to `last` are about to change.
  void changing(byte[] first, byte[] last) {
    for (Watch watch : watches) {
      if (Arrays.compareUnsigned(watch.start, last) <= 0
          && Arrays.compareUnsigned(first, watch.end) < 0) {
        watch.spoil();
      }
    }
    Stretch around = around(first);
    if (around != null) {
      cache.remove(around);
    }
    kept.subMap(first, true, last, true).values().forEach(cache::remove);
  }

  /// Takes note that any keys are about to change, or that the store is closed.
  void forgetAll() {
    watches.forEach(Watch::spoil);
    kept.values().forEach(cache::remove);
  }

  /// Begins to take note of changes in a range; see {@link NewestRows#watch}.
  Watch watch(byte[] start, byte[] end) {
    Watch watch = new Watch(start, end);
    watches.add(watch);
    return watch;
  }

  private static boolean within(byte[] key, byte[] start, byte[] end) {
    return Arrays.compareUnsigned(key, start) >= 0 && Arrays.compareUnsigned(key, end) < 0;
  }

  /// Knows which keys of a range have changed while it is walked over.
  final class Watch implements AutoCloseable {
    private static final int CHANGED_MAX = 64;

    private final byte[] start;
    private final byte[] end;

    // Both are guarded by the cache's monitor.
    private final List<byte[]> changed = new ArrayList<>();
    private volatile boolean spoilt;

    private Watch(byte[] start, byte[] end) {
      this.start = start;
      this.end = end;
    }

    private void changing(byte[] key) {
      if (!spoilt && within(key, start, end)) {
        synchronized (cache) {
          changed.add(key);
          spoilt |= changed.size() > CHANGED_MAX;
        }
      }
    }

    /// Any key may have changed.
    void spoil() {
      synchronized (cache) {
        spoilt = true;
      }
    }

    /// Keeps rows that were read since this began, unless they have changed or overlap others.
    void offer(Stretch.Rows rows, long valueBytes, long readAt) {
      synchronized (cache) {
        if (spoilt
            || (rows.keys() < KEYS_MIN && valueBytes < VALUE_BYTES_MIN)
            || changed.stream().anyMatch(key -> within(key, rows.start(), rows.end()))) {
          return;
        }
        Map.Entry<byte[], Stretch> before = kept.lowerEntry(rows.end());
        if (before == null || !before.getValue().endsAfter(rows.start())) {
          cache.offer(new Stretch(kept, rows), null, readAt);
        } else if (rows.hasBoundsOf(before.getValue().rows())) {
          Stretch earlier = before.getValue();
          cache.offer(new Stretch(kept, rows.with(earlier.rows())), earlier, readAt);
        }
      }
    }

    @Override
    public void close() {
      watches.remove(this);
    }
  }
}
