package io.halcyon.sql.table;

import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;

/// Materializes the rows of a source in memory. Stateless.
final class Gathered {
  private Gathered() {}

  /// Reads batches until the source ends or has returned at least `enough` rows, and then closes
  /// it.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the rows do not fit in memory
  static List<Batch> from(BatchSource source, long enough, ValueRoom room) {
    try (source) {
      List<Batch> all = new ArrayList<>();
      long rows = 0;
      long bytes = 0;
      for (Batch batch = source.next();
          batch != null;
          batch = rows < enough ? source.next() : null) {
        all.add(batch);
        rows += batch.size();
        bytes += Footprint.of(batch);
        room.holding(bytes);
      }
      return all;
    }
  }
}
