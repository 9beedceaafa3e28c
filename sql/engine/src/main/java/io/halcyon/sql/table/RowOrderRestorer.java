package io.halcyon.sql.table;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/// Restores the original batch order of rows that were processed partition by partition. Owned by
/// one thread.
public final class RowOrderRestorer {
  private final List<Batch> parts = new ArrayList<>();
  // Maps a row's position in the original batch to its position in the concatenated parts.
  private final Map<Integer, Integer> order = new TreeMap<>();

  /// @param positions returns each row's position in the original batch
  public void add(Batch rows, IntUnaryOperator positions) {
    parts.add(rows);
    for (int row = 0; row < rows.size(); row++) {
      order.put(positions.applyAsInt(row), order.size());
    }
  }

  /// Returns the original positions of the added rows, ascending.
  public int[] positions() {
    return order.keySet().stream().mapToInt(Integer::intValue).toArray();
  }

  public Batch rows(List<OutputColumn> columns) {
    return Batches.concat(parts, columns)
        .select(order.values().stream().mapToInt(Integer::intValue).toArray(), order.size());
  }
}
