package io.halcyon.raftstorage.engine.move;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The last key of each family and the greatest timestamp of a store at one moment. Records beyond
/// these bounds were written later. The initial copy of a token move skips them, because {@link
/// TokenWriteTracker} tracks them. Otherwise it would never finish on a store that grows faster
/// than it is scanned.
///
/// Immutable.
public final class CopyBounds {
  /// Bounds that exclude nothing.
  public static final CopyBounds NONE = new CopyBounds(Long.MAX_VALUE, Map.of());

  private static final byte[] FIRST_KEY = {0};

  private final long timestamp;
  private final Map<ColumnFamily, byte[]> ends;

  private CopyBounds(long timestamp, Map<ColumnFamily, byte[]> ends) {
    this.timestamp = timestamp;
    this.ends = ends;
  }

  /// Returns the store's current bounds.
  ///
  /// @param timestamp an upper bound on all timestamps in the store
  public static CopyBounds of(Database database, long timestamp) {
    Map<ColumnFamily, byte[]> ends = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : TokenRecords.SCAN_ORDER) {
      try (var last = new BoundedIterator(database, family, null, new byte[0], null)) {
        ends.put(
            family,
            last.seekToLast() ? Arrays.copyOf(last.key(), last.keyLength() + 1) : FIRST_KEY);
      }
    }
    return new CopyBounds(timestamp, ends);
  }

  /// Returns the exclusive end key of a family, or null if it is unbounded.
  byte @Nullable [] end(ColumnFamily family) {
    return ends.get(family);
  }

  /// Returns whether a record is a version that was written or superseded after the bounds were
  /// taken.
  ///
  /// @param value at least the first eight bytes of the record's value
  boolean isLater(ColumnFamily family, byte[] key, int keyLength, byte[] value) {
    return switch (family) {
      case NEWEST -> (long) Layout.LONG.get(value, 0) > timestamp;
      case HISTORY -> Layout.historySuperseded(key, keyLength) > timestamp;
      case META, INTENTS, TXNS, OUTCOMES, EXPIRY, REMEMBERED, BATCHES -> false;
    };
  }
}
