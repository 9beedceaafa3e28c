package io.halcyon.sql.pgoutput;

import io.halcyon.sql.pgoutput.UniqueKeys.Moved;
import io.halcyon.sql.pgoutput.UniqueKeys.Span;
import io.halcyon.sql.table.dml.ExclusionEntries;
import io.halcyon.sql.table.dml.ExclusionEntries.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Finds the simultaneous updates whose new entry conflicts with another's old one under an
/// exclusion constraint, by a sweep in key order. Each update then releases a key of its own, which
/// those that must wait for it take, so {@link UpdateOrder} needs to know only keys.
final class ExclusionConflicts {
  /// Under `<>`, every update may conflict with every other.
  private static final int CONFLICTS_MAX = 2_000_000;

  private final Runnable onProgress;
  private final Map<Integer, LongStream.Builder> awaited = new HashMap<>();
  private final BitSet unknown = new BitSet();
  private int conflicts;

  private ExclusionConflicts(Runnable onProgress) {
    this.onProgress = onProgress;
  }

  /// Returns the updates with keys in place of their spans.
  static List<Moved> asKeys(List<Moved> updates, Runnable onProgress) {
    Map<ExclusionEntries, List<Change>> byIndex = new LinkedHashMap<>();
    for (int i = 0; i < updates.size(); i++) {
      for (Span span : updates.get(i).spans()) {
        byIndex
            .computeIfAbsent(span.index(), _ -> new ArrayList<>())
            .add(new Change(span.entry(), span.taken(), i));
      }
    }
    ExclusionConflicts found = new ExclusionConflicts(onProgress);
    byIndex.forEach(found::sweep);
    return IntStream.range(0, updates.size()).mapToObj(i -> found.keys(i, updates.get(i))).toList();
  }

  private void sweep(ExclusionEntries index, List<Change> changes) {
    var _ =
        index.sweep(
            changes,
            onProgress,
            (taken, released) -> {
              if (taken.order() != released.order()) {
                add(taken.order(), released.order());
              }
              return true;
            });
  }

  private void add(int waiter, int releaser) {
    if (conflicts < CONFLICTS_MAX) {
      conflicts++;
      awaited.computeIfAbsent(waiter, _ -> LongStream.builder()).accept(keyOf(releaser));
    } else {
      unknown.set(waiter);
    }
  }

  private Moved keys(int update, Moved moved) {
    if (moved.spans().isEmpty()) {
      return moved;
    }
    if (unknown.get(update)) {
      return Moved.UNKNOWN;
    }
    LongStream waits = awaited.getOrDefault(update, LongStream.builder()).build();
    return new Moved(
        LongStream.concat(Arrays.stream(moved.released()), LongStream.of(keyOf(update))).toArray(),
        LongStream.concat(Arrays.stream(moved.taken()), waits).toArray());
  }

  /// Spreads the numbers like the hashes of unique keys.
  private static long keyOf(int update) {
    return (update + 1L) * 0x9E3779B97F4A7C15L;
  }
}
