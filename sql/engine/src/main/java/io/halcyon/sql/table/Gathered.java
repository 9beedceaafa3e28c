package io.halcyon.sql.table;

import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;

/// Reads rows that a change needs all at once. Stateless.
final class Gathered {
  private Gathered() {}

  /// Takes what a source gives, until there are so many rows, and closes it.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is no room for them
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
