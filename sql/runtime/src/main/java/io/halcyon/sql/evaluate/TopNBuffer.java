package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stable top-N sort. Once N rows are buffered, most further rows cost one comparison, with the
/// last buffered row.
///
/// Not thread-safe.
public final class TopNBuffer {
  private final List<OutputColumn> columns;
  private final List<SortKey> keys;
  private final List<Comparator<@Nullable Object>> orders;
  private final int count;
  private Batch buffered;

  /// @param keys the sort keys, which must be columns of the rows
  /// @param count how many rows are retained
  public TopNBuffer(List<OutputColumn> columns, List<SortKey> keys, int count) {
    this.columns = columns;
    this.keys = keys;
    this.orders = keys.stream().map(RowOrder::values).toList();
    this.count = count;
    this.buffered = Batches.nulls(columns, 0);
  }

  /// Adds a batch of rows.
  public void add(Batch rows) {
    Batch better = buffered.size() < count ? rows : beforeLast(rows);
    if (better.size() > 0) {
      buffered = RowOrder.first(Batches.concat(List.of(buffered, better), columns), keys, count);
    }
  }

  private Batch beforeLast(Batch rows) {
    int[] chosen = new int[rows.size()];
    int found = 0;
    if (count > 0) {
      List<Vector> values = keyColumns(rows);
      @Nullable Object[] last = new Batch(count, keyColumns(buffered)).row(count - 1);
      for (int row = 0; row < rows.size(); row++) {
        int order = 0;
        for (int i = 0; order == 0 && i < last.length; i++) {
          order = orders.get(i).compare(values.get(i).get(row), last[i]);
        }
        if (order < 0) {
          chosen[found++] = row;
        }
      }
    }
    return rows.select(chosen, found);
  }

  private List<Vector> keyColumns(Batch rows) {
    return keys.stream().map(key -> rows.columns().get(RowOrder.column(key))).toList();
  }

  /// Returns the top rows so far, in order.
  public Batch rows() {
    return buffered;
  }
}
