package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The records of `newest` that the stores of a process have read or written last. One that is
/// found here costs a tenth of one from RocksDB, even from its memory.
///
/// One bound serves all stores, so a busy one has what the others do not need. Rows belong to an
/// *owner*; a store that takes a new owner has forgotten all its rows at once. {@link NewestRows}
/// keeps them true.
///
/// Thread-safe: each ring is its own lock.
final class RowCache {
  private static final int RING_BYTES_MIN = 1 << 20;
  private static final int RINGS_MAX = 64;

  private final RowRing[] rings;
  private final AtomicInteger owners = new AtomicInteger();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /// @param bytes bound of the memory for rows, a power of two; 0 to keep nothing. Their table
  ///   takes an eighth more
  RowCache(long bytes) {
    rings = new RowRing[bytes == 0 ? 0 : Math.clamp(bytes / RING_BYTES_MIN, 1, RINGS_MAX)];
    Arrays.setAll(rings, _ -> new RowRing(Math.toIntExact(bytes / rings.length)));
  }

  /// Returns an owner that has no rows.
  int newOwner() {
    return owners.incrementAndGet();
  }

  /// Copies as much of a row's record as fits; returns its whole length, or {@link
  /// RowRing#MISSING}.
  int get(RowRing.Name name, byte[] target) {
    int length = RowRing.MISSING;
    if (rings.length > 0) {
      RowRing ring = rings[name.ring(rings.length)];
      synchronized (ring) {
        length = ring.get(name, target);
      }
    }
    (length == RowRing.MISSING ? misses : hits).increment();
    return length;
  }

  /// Keeps a row if it is `current`, which is asked while nobody else can change that row here.
  ///
  /// @param row null if the key has none
  void put(RowRing.Name name, @Nullable VersionSlice row, BooleanSupplier current) {
    if (rings.length > 0) {
      RowRing ring = rings[name.ring(rings.length)];
      synchronized (ring) {
        if (current.getAsBoolean()) {
          ring.put(name, row);
        }
      }
    }
  }

  void remove(RowRing.Name name) {
    if (rings.length > 0) {
      RowRing ring = rings[name.ring(rings.length)];
      synchronized (ring) {
        ring.remove(name);
      }
    }
  }

  long hits() {
    return hits.sum();
  }

  long misses() {
    return misses.sum();
  }
}
