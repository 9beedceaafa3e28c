package io.halcyon.txn.cache;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores the latest read timestamps of disjoint key intervals. When there are too many intervals,
/// the closest neighbours are merged, so a read pushes only nearby writers.
///
/// Not thread-safe.
final class ReadIntervals {
  /// Longer bounds are rounded outwards.
  private static final int KEY_BYTES_MAX = 64;

  /// Reads that are this much older than the latest read are merged. That pushes no writer, because
  /// writes are above the closed timestamp anyway.
  private static final long AGE_MAX = HlcTimestamp.packMillis(10_000);

  /// @param commonBytes the common prefix length of the interval that results if this boundary is
  ///   removed
  private record Boundary(Key key, int commonBytes) {}

  // Each interval ends where the next starts.
  private final NavigableMap<Key, ReadTimestamps> starts = new TreeMap<>();
  private final int intervalsMax;
  private ReadTimestamps overall = ReadTimestamps.NONE;

  /// @param intervalsMax at least 8
  ReadIntervals(int intervalsMax) {
    this.intervalsMax = intervalsMax;
    starts.put(new Key(new byte[0]), ReadTimestamps.NONE);
  }

  void recordRead(Span span, long readAt, @Nullable Owner reader) {
    Key start = roundDown(span.start());
    Key end = roundUp(span.end());
    if (end != null && start.compareTo(end) >= 0) {
      return;
    }
    overall = overall.merge(readAt, reader);
    starts.put(start, of(start));
    if (end != null) {
      starts.put(end, of(end));
    }
    update(
        end == null ? starts.tailMap(start) : starts.subMap(start, end),
        reads -> reads.merge(readAt, reader));
    if (starts.size() > intervalsMax) {
      shrink();
    }
  }

  /// See {@link ReadCache#latest}.
  long latest(Key key, Owner writer, long atLeast) {
    return overall.at() <= atLeast ? atLeast : Math.max(atLeast, of(key).excluding(writer));
  }

  private ReadTimestamps of(Key key) {
    return Objects.requireNonNull(starts.floorEntry(key)).getValue();
  }

  /// Updates consecutive intervals, and merges those that become equal.
  private static void update(
      Map<Key, ReadTimestamps> intervals, Function<ReadTimestamps, ReadTimestamps> change) {
    ReadTimestamps previous = null;
    for (var all = intervals.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Key, ReadTimestamps> interval = all.next();
      ReadTimestamps changed = change.apply(interval.getValue());
      if (changed.equals(previous)) {
        all.remove();
      } else {
        interval.setValue(changed);
      }
      previous = changed;
    }
  }

  /// Removes about a quarter of the intervals.
  private void shrink() {
    long oldest = Math.max(0, overall.at() - AGE_MAX);
    ReadTimestamps old = new ReadTimestamps(oldest, null, oldest);
    update(starts, reads -> reads.at() <= oldest ? old : reads);
    List<Key> keys = List.copyOf(starts.keySet());
    List<Boundary> boundaries = new ArrayList<>();
    for (int i = 1; i + 1 < keys.size(); i += 2) {
      boundaries.add(
          new Boundary(
              keys.get(i), Arrays.mismatch(keys.get(i - 1).bytes(), keys.get(i + 1).bytes())));
    }
    boundaries.sort(Comparator.comparingInt(Boundary::commonBytes));
    while (starts.size() > intervalsMax * 3 / 4 && !boundaries.isEmpty()) {
      Key key = boundaries.removeLast().key();
      ReadTimestamps removed = Objects.requireNonNull(starts.remove(key));
      starts.merge(Objects.requireNonNull(starts.lowerKey(key)), removed, ReadTimestamps::merge);
    }
  }

  private static Key roundDown(Key key) {
    return key.bytes().length <= KEY_BYTES_MAX
        ? key
        : new Key(Arrays.copyOf(key.bytes(), KEY_BYTES_MAX));
  }

  private static @Nullable Key roundUp(@Nullable Key key) {
    if (key == null || key.bytes().length <= KEY_BYTES_MAX) {
      return key;
    }
    byte[] end = StoredKey.prefixEnd(roundDown(key).bytes());
    return end == null ? null : new Key(end);
  }
}
