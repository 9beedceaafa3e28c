package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Caches the rows that shards returned with index entries, for the next read command.
final class JoinedRows {
  private Map<Key, Row> rows = Map.of();
  private long readAt;

  /// @param snapshot must be the same for all rows added before the next {@link #take}
  void add(List<Row> joined, long snapshot) {
    if (rows.isEmpty() && !joined.isEmpty()) {
      rows = new HashMap<>();
    }
    readAt = snapshot;
    joined.forEach(row -> rows.put(row.key(), row));
  }

  /// Removes the rows, and returns them unless the snapshot has moved since they were read.
  Map<Key, Row> take(long snapshot) {
    Map<Key, Row> valid = snapshot == readAt ? rows : Map.of();
    rows = Map.of();
    return valid;
  }
}
