package io.halcyon.sql.engine.transaction;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The number of rows of each table that were modified through this process since it last analyzed
/// all of the table's columns. Thread-safe.
public final class ModificationCounts {
  /// @param seen the part of `rows` that an earlier {@link #review} has returned
  public record Count(long rows, long seen) {}

  private final Map<Integer, Count> counts = new ConcurrentHashMap<>();
  private final Set<Integer> written = ConcurrentHashMap.newKeySet();

  /// Records inserted, updated or deleted rows.
  ///
  /// @param rows the number of rows by table id
  public void add(Map<Integer, Long> rows) {
    rows.forEach((table, count) -> {
      counts.merge(table, new Count(count, 0), (a, b) -> new Count(a.rows + b.rows, a.seen));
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
    Map<Integer, Long> rows = new HashMap<>();
    counts.forEach((table, count) -> rows.put(table, count.rows));
    return rows;
  }

  /// Returns the counts by table id, and marks their rows as seen. Called by one thread at a time.
  public Map<Integer, Count> review() {
    Map<Integer, Count> reviewed = new HashMap<>();
    counts.replaceAll((table, count) -> {
      reviewed.put(table, count);
      return new Count(count.rows, count.rows);
    });
    return reviewed;
  }

  /// Subtracts the modifications that new statistics cover.
  public void subtract(int table, long rows) {
    counts.computeIfPresent(
        table,
        (_, count) ->
            count.rows > rows
                ? new Count(count.rows - rows, Math.max(0, count.seen - rows))
                : null);
  }

  public void reset(int table) {
    counts.remove(table);
  }
}
