package io.halcyon.sql.engine;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The number of rows of each table that were modified through this process since the table's last
/// automatic `ANALYZE`. Thread-safe.
final class ModificationCounts {
  private final Map<Integer, Long> counts = new ConcurrentHashMap<>();

  /// Records inserted, updated or deleted rows.
  ///
  /// @param rows the number of rows by table id
  void add(Map<Integer, Long> rows) {
    rows.forEach((table, count) -> counts.merge(table, count, Long::sum));
  }

  /// Returns a copy of the counts, by table id.
  Map<Integer, Long> snapshot() {
    return Map.copyOf(counts);
  }

  void reset(int table) {
    counts.remove(table);
  }
}
