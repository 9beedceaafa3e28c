package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import java.util.Map;

/// All newest versions between two keys, as an {@link Extract}. Immutable; equal to itself only.
final class Stretch {
  /// This object, and its places in the maps of its store and of the cache.
  private static final int OVERHEAD_BYTES = 256;

  private final Map<byte[], Stretch> home;
  private final Rows rows;
  private final long bytes;

  /// @param end the key after the last
  /// @param keys how many there are, wanted or not
  /// @param shown no key has changed after this timestamp: reads from then on see just these rows
  record Rows(byte[] start, byte[] end, int keys, long shown, Extract extract) {
    boolean hasBoundsOf(Rows other) {
      return Arrays.equals(start, other.start) && Arrays.equals(end, other.end);
    }

    /// @param earlier has the same bounds, and nothing in them has changed since
    Rows with(Rows earlier) {
      return new Rows(
          start, end, keys, Math.max(shown, earlier.shown), extract.with(earlier.extract));
    }
  }

  /// @param home where it is found by its first key while it is kept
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
