package io.halcyon.sql.execute;

import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells which of sorted rows differ in some keys from the row before them, from batch to batch.
/// Owned by one thread.
final class Neighbours {
  private final int[] columns;
  private final List<Comparator<@Nullable Object>> orders = new ArrayList<>();
  private final @Nullable Object[] last;
  private boolean begun;

  /// @param keys columns of the rows
  Neighbours(List<SortKey> keys) {
    this.columns = keys.stream().mapToInt(RowOrder::column).toArray();
    this.last = new @Nullable Object[columns.length];
    keys.forEach(key -> orders.add(RowOrder.values(key)));
  }

  /// Returns whether the next row is the first of all, or has other keys than the last.
  boolean differs(Batch rows, int row) {
    boolean differs = !begun;
    begun = true;
    for (int i = 0; i < columns.length; i++) {
      Object value = rows.columns().get(columns[i]).get(row);
      differs = differs || orders.get(i).compare(last[i], value) != 0;
      last[i] = value;
    }
    return differs;
  }

  /// Makes the next row the first of all.
  void restart() {
    begun = false;
  }

  /// Returns those of the next rows that differ.
  Batch firstOfEach(Batch rows) {
    int[] kept = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      if (differs(rows, row)) {
        kept[count++] = row;
      }
    }
    return rows.select(kept, count);
  }
}
