package io.halcyon.sql.table.dml;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts the rows that a transaction has inserted, updated, deleted or rewritten, by table id.
/// Owned by the session's thread.
public final class ModifiedRows {
  private final Map<Integer, Long> all = new TreeMap<>();
  private final Set<Integer> fullyModified = new HashSet<>();

  ModifiedRows() {}

  Set<Integer> tables() {
    return all.keySet();
  }

  void add(int table, long rows) {
    all.merge(table, rows, Long::sum);
  }

  /// Makes {@link #counts} report a table as completely modified.
  public void markFullyModified(int table) {
    fullyModified.add(table);
  }

  public Map<Integer, Long> counts() {
    if (fullyModified.isEmpty()) {
      return Map.copyOf(all);
    }
    Map<Integer, Long> counts = new HashMap<>(all);
    fullyModified.forEach(table -> counts.put(table, (long) Integer.MAX_VALUE));
    return counts;
  }
}
