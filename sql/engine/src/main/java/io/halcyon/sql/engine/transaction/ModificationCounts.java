package io.halcyon.sql.engine.transaction;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The number of rows of each table that were modified through this process since it last analyzed
/// all of the table's columns. Thread-safe.
public final class ModificationCounts {
  private final Map<Integer, Long> counts = new ConcurrentHashMap<>();
  private final Set<Integer> written = ConcurrentHashMap.newKeySet();

  /// Records inserted, updated or deleted rows.
  ///
  /// @param rows the number of rows by table id
  public void add(Map<Integer, Long> rows) {
    rows.forEach((table, count) -> {
      counts.merge(table, count, Long::sum);
      if (!written.contains(table)) {
        written.add(table);
      }
    });
  }

  /// Returns the tables that were modified since the last call.
  public Set<Integer> takeWritten() {
    Set<Integer> taken = Set.copyOf(written);
    written.removeAll(taken);
    return taken;
  }

  /// Returns a copy of the counts, by table id.
  public Map<Integer, Long> snapshot() {
    return Map.copyOf(counts);
  }

  /// Subtracts the modifications that new statistics cover.
  public void subtract(int table, long rows) {
    counts.computeIfPresent(table, (_, count) -> count > rows ? count - rows : null);
  }

  public void reset(int table) {
    counts.remove(table);
  }
}
