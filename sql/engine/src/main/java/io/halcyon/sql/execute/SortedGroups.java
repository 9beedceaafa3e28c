package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Aggregates rows that arrive sorted by their group keys. Each output row has the group's columns
/// from an earlier pass, or its keys in the first pass, followed by the aggregates. Owned by one
/// thread.
final class SortedGroups implements BatchSource {
  /// An output batch ends early once it reaches this size.
  private static final long BATCH_BYTES = 1 << 20;

  private final BatchSource input;
  private final List<SortKey> keys;
  private final Neighbours groups;
  private final List<SortedAggregate> aggregates;
  private final @Nullable BatchSource earlier;
  private final List<OutputColumn> columns;
  private @Nullable Batch rows;
  private int at;
  private @Nullable Batch earlierRows;
  private int earlierAt;
  private boolean begun;

  /// @param keys the group key columns; without keys there is one group, even for an empty input
  /// @param earlier the previous pass, with the same groups in the same order; null in the first
  ///   pass
  /// @param columns the output columns
  SortedGroups(
      BatchSource input,
      List<SortKey> keys,
      List<SortedAggregate> aggregates,
      @Nullable BatchSource earlier,
      List<OutputColumn> columns) {
    this.input = input;
    this.keys = keys;
    this.groups = new Neighbours(keys);
    this.aggregates = aggregates;
    this.earlier = earlier;
    this.columns = columns;
  }

  @Override
  public @Nullable Batch next() {
    boolean ofNoRows = false;
    if (!begun) {
      begun = true;
      rows = input.next();
      ofNoRows = rows == null && keys.isEmpty();
    }
    List<@Nullable Object[]> found = new ArrayList<>();
    long bytes = 0;
    while ((rows != null || ofNoRows) && found.size() < Batch.ROWS && bytes < BATCH_BYTES) {
      ofNoRows = false;
      found.add(group());
      bytes += Footprint.of(found.getLast());
    }
    if (found.isEmpty()) {
      close();
      return null;
    }
    return Batches.of(found, columns);
  }

  private @Nullable Object[] group() {
    @Nullable Object[] group =
        Arrays.copyOf(earlier == null ? keys() : nextEarlier(earlier), columns.size());
    Batch some = rows;
    if (some != null) {
      var _ = groups.differs(some, at);
    }
    while (some != null) {
      int end = at;
      while (end < some.size() && !groups.differs(some, end)) {
        end++;
      }
      for (SortedAggregate aggregate : aggregates) {
        aggregate.add(some, at, end);
      }
      at = end;
      if (end < some.size()) {
        break;
      }
      some = input.next();
      at = 0;
    }
    rows = some;
    for (int i = 0; i < aggregates.size(); i++) {
      group[columns.size() - aggregates.size() + i] = aggregates.get(i).finish();
    }
    return group;
  }

  private @Nullable Object[] keys() {
    @Nullable Object[] values = new @Nullable Object[keys.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = Objects.requireNonNull(rows).columns().get(RowOrder.column(keys.get(i))).get(at);
    }
    return values;
  }

  private @Nullable Object[] nextEarlier(BatchSource from) {
    if (earlierRows == null || earlierAt == earlierRows.size()) {
      earlierRows = Objects.requireNonNull(from.next());
      earlierAt = 0;
    }
    return earlierRows.row(earlierAt++);
  }

  @Override
  public void close() {
    begun = true;
    rows = null;
    earlierRows = null;
    input.close();
    aggregates.forEach(SortedAggregate::close);
  }
}
