package io.halcyon.cli.migrate.verify;

import io.halcyon.cli.migrate.database.Side;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares one table without sorting it. The first pass keeps the rows that have changed between
/// the snapshots, and sums the digests of all others in buckets. Only if a bucket's sums differ do
/// further passes collect its rows, for as many buckets as fit in memory. Not thread-safe.
final class TableComparison {
  private static final int BUCKETS = 1 << 18;
  private static final long COLLECTED_BYTES_MAX = 96 << 20;
  private static final int BYTES_PER_ROW = 300;

  private final Layout layout;
  private final Map<Long, List<Change>> changes;
  private final Side publisher;
  private final long[] sums = new long[BUCKETS];
  private final int[] counts = new int[BUCKETS];
  private long rows;

  TableComparison(Layout layout, Map<Long, List<Change>> changes, Side publisher) {
    this.layout = layout;
    this.changes = changes;
    this.publisher = publisher;
  }

  /// Returns the number of rows in the publisher's snapshot, after {@link #run}.
  long rows() {
    return rows;
  }

  /// Returns at most `limit` differences.
  ///
  /// @param onRow is called for each row that is read
  List<Difference> run(RowSource published, RowSource subscribed, int limit, Runnable onRow) {
    Map<Long, KeyState> states = new LinkedHashMap<>();
    changes.keySet().forEach(key -> states.put(key, new KeyState()));
    List<Difference> differences = new ArrayList<>();
    BitSet collected = new BitSet();
    int nextBucket = 0;
    do {
      boolean first = collected.isEmpty();
      published.forEach(values -> read(true, values, first, collected, states, onRow));
      subscribed.forEach(values -> read(false, values, first, collected, states, onRow));
      states.forEach((key, state) ->
          state
              .difference(layout, changes.getOrDefault(key, List.of()), publisher)
              .ifPresent(differences::add));
      states.clear();
      collected.clear();
      for (long bytes = 0; nextBucket < BUCKETS && bytes < COLLECTED_BYTES_MAX; nextBucket++) {
        if (sums[nextBucket] != 0) {
          collected.set(nextBucket);
          bytes += counts[nextBucket] * (BYTES_PER_ROW + 8L * layout.width());
        }
      }
    } while (!collected.isEmpty() && differences.size() < limit);
    return List.copyOf(differences.subList(0, Math.min(limit, differences.size())));
  }

  private void read(
      boolean onPublisher,
      List<@Nullable String> values,
      boolean firstPass,
      BitSet collected,
      Map<Long, KeyState> states,
      Runnable onRow) {
    onRow.run();
    long[] row = layout.digests(values);
    long key = layout.keyOf(row);
    int bucket = (int) (key & (BUCKETS - 1));
    boolean changed = changes.containsKey(key);
    if (firstPass && onPublisher) {
      rows++;
    }
    if (firstPass ? changed : !changed && collected.get(bucket)) {
      states
          .computeIfAbsent(key, _ -> new KeyState())
          .add(onPublisher, row, layout.describe(values));
    } else if (firstPass) {
      sums[bucket] += onPublisher ? Layout.digestOfRow(row) : -Layout.digestOfRow(row);
      counts[bucket]++;
    }
  }
}
