package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import java.util.Map;

/// A run in the scan cache: all newest versions between two keys, decoded as an {@link Extract}.
/// Immutable, and compared by identity.
final class Stretch {
  /// The size of this object and of its entries in the store's map and the cache's map.
  private static final int OVERHEAD_BYTES = 256;

  private final Map<byte[], Stretch> home;
  private final Rows rows;
  private final long bytes;

  /// @param end the key after the last
  /// @param keys the number of keys, including skipped ones
  /// @param shown no key has changed after this timestamp, so reads at or above it see exactly
  ///   these rows
  record Rows(byte[] start, byte[] end, int keys, long shown, Extract extract) {
    boolean hasBoundsOf(Rows other) {
      return Arrays.equals(start, other.start) && Arrays.equals(end, other.end);
    }

    /// @param earlier has the same bounds, and no key within them has changed since
    Rows with(Rows earlier) {
      return new Rows(
          start, end, keys, Math.max(shown, earlier.shown), extract.with(earlier.extract));
    }
  }

  /// @param home the map that indexes the run by its first key while it is cached
  Stretch(Map<byte[], Stretch> home, Rows rows) {
    this.home = home;
    this.rows = rows;
    this.bytes = OVERHEAD_BYTES + rows.start.length + rows.end.length + rows.extract.bytes();
  }

  Rows rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  boolean endsAfter(byte[] key) {
    return Arrays.compareUnsigned(rows.end, key) > 0;
  }

  void enter() {
    home.put(rows.start, this);
  }

  void leave() {
    home.remove(rows.start, this);
  }
}
