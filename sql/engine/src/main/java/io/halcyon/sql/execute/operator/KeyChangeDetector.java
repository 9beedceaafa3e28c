package io.halcyon.sql.execute.operator;

import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects where the keys change in a sorted stream of rows, across batch boundaries. Owned by one
/// thread.
public final class KeyChangeDetector {
  private final int[] columns;
  private final List<Comparator<@Nullable Object>> orders = new ArrayList<>();
  private final @Nullable Object[] last;
  private boolean begun;

  /// @param keys sort keys that are plain columns
  public KeyChangeDetector(List<SortKey> keys) {
    this.columns = keys.stream().mapToInt(RowOrder::column).toArray();
    this.last = new @Nullable Object[columns.length];
    keys.forEach(key -> orders.add(RowOrder.values(key)));
  }

  /// Advances to a row, and returns whether it is the first row or its keys differ from the
  /// previous row's.
  public boolean advance(Batch rows, int row) {
    boolean differs = !begun;
    begun = true;
    for (int i = 0; i < columns.length; i++) {
      Object value = rows.columns().get(columns[i]).get(row);
      differs = differs || orders.get(i).compare(last[i], value) != 0;
      last[i] = value;
    }
    return differs;
  }

  /// Treats the next row as the first.
  public void restart() {
    begun = false;
  }

  /// Advances over a batch, and returns the first row of each run of equal keys.
  public Batch firstRowOfEachKey(Batch rows) {
    int[] kept = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      if (advance(rows, row)) {
        kept[count++] = row;
      }
    }
    return rows.select(kept, count);
  }
}
