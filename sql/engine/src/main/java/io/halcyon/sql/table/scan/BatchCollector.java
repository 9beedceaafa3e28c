package io.halcyon.sql.table.scan;

import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;

/// Materializes the rows of a source in memory. Stateless.
public final class BatchCollector {
  private BatchCollector() {}

  /// Reads batches until the source ends or has returned at least `rowsWanted` rows, and then
  /// closes it.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the rows do not fit in memory
  public static List<Batch> collect(
      BatchSource source, long rowsWanted, ExpressionMemory expressionMemory) {
    try (source) {
      List<Batch> all = new ArrayList<>();
      long rows = 0;
      long bytes = 0;
      for (Batch batch = source.next();
          batch != null;
          batch = rows < rowsWanted ? source.next() : null) {
        all.add(batch);
        rows += batch.size();
        bytes += SizeEstimator.of(batch);
        expressionMemory.onRowsHeld(bytes);
      }
      return all;
    }
  }
}
