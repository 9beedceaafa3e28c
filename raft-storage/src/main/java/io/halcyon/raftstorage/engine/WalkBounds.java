package io.halcyon.raftstorage.engine;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells records that a store cannot have had at some moment. A walk beside {@link TouchedRecords}
/// leaves them out; else it would never reach the end of a store that grows faster than it goes.
///
/// Immutable.
final class WalkBounds {
  /// Leaves nothing out.
  static final WalkBounds NONE = new WalkBounds(Long.MAX_VALUE, Map.of());

  private static final byte[] FIRST_KEY = {0};

  private final long timestamp;
  private final Map<ColumnFamily, byte[]> ends;

  private WalkBounds(long timestamp, Map<ColumnFamily, byte[]> ends) {
    this.timestamp = timestamp;
    this.ends = ends;
  }

  /// Returns those of this moment.
  ///
  /// @param timestamp a bound on all timestamps in the store
  static WalkBounds of(Database database, long timestamp) {
    Map<ColumnFamily, byte[]> ends = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      try (var last = new BoundedIterator(database, family, null, new byte[0], null)) {
        ends.put(
            family,
            last.seekToLast() ? Arrays.copyOf(last.key(), last.keyLength() + 1) : FIRST_KEY);
      }
    }
    return new WalkBounds(timestamp, ends);
  }

  /// Returns the key at which a family ended; null for none.
  byte @Nullable [] end(ColumnFamily family) {
    return ends.get(family);
  }

  /// Returns whether a record is a version that was written, or superseded, later.
  ///
  /// @param value its first eight bytes at least
  boolean isLater(ColumnFamily family, byte[] key, int keyLength, byte[] value) {
    return switch (family) {
      case NEWEST -> (long) Layout.LONG.get(value, 0) > timestamp;
      case HISTORY -> Layout.historySuperseded(key, keyLength) > timestamp;
      case META, INTENTS, TXNS, OUTCOMES, EXPIRY, REMEMBERED -> false;
    };
  }
}
