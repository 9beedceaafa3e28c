package io.halcyon.sql.execute.aggregate;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.execute.operator.KeyChangeDetector;
import io.halcyon.sql.memory.SizeEstimator;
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
final class StreamAggregate implements BatchSource {
  /// An output batch ends early once it reaches this size.
  private static final long BATCH_BYTES = 1 << 20;

  private final BatchSource input;
  private final List<SortKey> keys;
  private final KeyChangeDetector groups;
  private final List<SortedAggregateState> aggregates;
  private final @Nullable BatchSource previousPass;
  private final List<OutputColumn> columns;
  private @Nullable Batch rows;
  private int at;
  private @Nullable Batch previousRows;
  private int previousAt;
  private boolean begun;

  /// @param keys the group key columns; without keys there is one group, even for an empty input
  /// @param previousPass the previous pass, with the same groups in the same order; null in the
  ///   first pass
  /// @param columns the output columns
  StreamAggregate(
      BatchSource input,
      List<SortKey> keys,
      List<SortedAggregateState> aggregates,
      @Nullable BatchSource previousPass,
      List<OutputColumn> columns) {
    this.input = input;
    this.keys = keys;
    this.groups = new KeyChangeDetector(keys);
    this.aggregates = aggregates;
    this.previousPass = previousPass;
    this.columns = columns;
  }

  @Override
  public @Nullable Batch next() {
    boolean emptyInputGroup = false;
    if (!begun) {
      begun = true;
      rows = input.next();
      emptyInputGroup = rows == null && keys.isEmpty();
    }
    List<@Nullable Object[]> found = new ArrayList<>();
    long bytes = 0;
    while ((rows != null || emptyInputGroup) && found.size() < Batch.ROWS && bytes < BATCH_BYTES) {
      emptyInputGroup = false;
      found.add(group());
      bytes += SizeEstimator.of(found.getLast());
    }
    if (found.isEmpty()) {
      close();
      return null;
    }
    return Batches.of(found, columns);
  }

  private @Nullable Object[] group() {
    @Nullable Object[] group =
        Arrays.copyOf(
            previousPass == null ? keys() : nextFromPreviousPass(previousPass), columns.size());
    Batch some = rows;
    if (some != null) {
      var _ = groups.advance(some, at);
    }
    while (some != null) {
      int end = at;
      while (end < some.size() && !groups.advance(some, end)) {
        end++;
      }
      for (SortedAggregateState aggregate : aggregates) {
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

  private @Nullable Object[] nextFromPreviousPass(BatchSource from) {
    if (previousRows == null || previousAt == previousRows.size()) {
      previousRows = Objects.requireNonNull(from.next());
      previousAt = 0;
    }
    return previousRows.row(previousAt++);
  }

  @Override
  public void close() {
    begun = true;
    rows = null;
    previousRows = null;
    input.close();
    aggregates.forEach(SortedAggregateState::close);
  }
}
