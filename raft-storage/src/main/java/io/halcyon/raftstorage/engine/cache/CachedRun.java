package io.halcyon.raftstorage.engine.cache;

import java.util.Arrays;
import java.util.Map;

/// A run in the scan cache: all newest versions between two keys, decoded as an {@link
/// DecodedBatch}. Immutable, and compared by identity.
public final class CachedRun {
  /// The size of this object and of its entries in the store's map and the cache's map.
  private static final int OVERHEAD_BYTES = 256;

  private final Map<byte[], CachedRun> index;
  private final Rows rows;
  private final long bytes;

  /// @param end the key after the last
  /// @param keys the number of keys, including skipped ones
  /// @param lastWriteTs no key has changed after this timestamp, so reads at or above it see
  ///   exactly these rows
  public record Rows(byte[] start, byte[] end, int keys, long lastWriteTs, DecodedBatch decoded) {
    boolean hasBoundsOf(Rows other) {
      return Arrays.equals(start, other.start) && Arrays.equals(end, other.end);
    }

    /// @param earlier has the same bounds, and no key within them has changed since
    Rows merge(Rows earlier) {
      return new Rows(
          start,
          end,
          keys,
          Math.max(lastWriteTs, earlier.lastWriteTs),
          decoded.merge(earlier.decoded));
    }
  }

  /// @param index the map that indexes the run by its first key while it is cached
  CachedRun(Map<byte[], CachedRun> index, Rows rows) {
    this.index = index;
    this.rows = rows;
    this.bytes = OVERHEAD_BYTES + rows.start.length + rows.end.length + rows.decoded.bytes();
  }

  public Rows rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  public boolean endsAfter(byte[] key) {
    return Arrays.compareUnsigned(rows.end, key) > 0;
  }

  void addToIndex() {
    index.put(rows.start, this);
  }

  void removeFromIndex() {
    index.remove(rows.start, this);
  }
}
