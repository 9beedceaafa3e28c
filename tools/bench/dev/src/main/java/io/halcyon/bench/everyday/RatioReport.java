package io.halcyon.bench.everyday;

import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Measures statements on PostgreSQL and on some targets in turn, and prints the ratios of their
/// times. Not thread-safe.
final class RatioReport {
  private static final double SLOW_RATIO = 10;
  private static final double SLOW_MILLIS = 5;
  private static final Duration TURN = Duration.ofMillis(100);

  private final Target postgres;
  private final SequencedMap<String, Target> targets;
  private final Duration time;
  private final PrintWriter out;
  private final Table table;
  private final Map<String, DoubleSummaryStatistics> logRatios = new HashMap<>();
  private final Map<String, Integer> slow = new HashMap<>();
  private final List<String> failures = new ArrayList<>();

  /// @param targets by the titles of their columns
  /// @param time for each statement on each target
  RatioReport(
      Target postgres, SequencedMap<String, Target> targets, Duration time, PrintWriter out) {
    this.postgres = postgres;
    this.targets = targets;
    this.time = time;
    this.out = out;
    List<Column> columns = new ArrayList<>();
    columns.add(Column.text("statement").padded(32));
    columns.add(Column.number("PostgreSQL ms", "%.2f").padded(13));
    targets
        .keySet()
        .forEach(title -> columns.add(Column.number(title, "%.1f").padded(title.length())));
    this.table = new Table(out, columns);
  }

  /// Runs the queries among some statements in turn, on all targets. Each gets about the same time.
  ///
  /// @throws SQLException if one fails
  void warmUp(List<Suite.Entry> entries, Duration duration) throws SQLException, IOException {
    List<Suite.Entry> queries = entries.stream().filter(Suite.Entry::isQuery).toList();
    long end = System.nanoTime() + duration.toNanos();
    for (int i = 0; !queries.isEmpty() && System.nanoTime() < end; i++) {
      for (Target target : targets.values()) {
        var _ = Measurement.of(queries.get(i % queries.size()), target, TURN);
      }
    }
  }

  /// @throws SQLException if the statement fails in PostgreSQL
  void add(Suite.Entry entry) throws SQLException, IOException {
    Measurement expected;
    try {
      expected = Measurement.of(entry, postgres, time);
    } catch (SQLException e) {
      throw new SQLException(
          "%s fails in PostgreSQL: %s".formatted(entry.name(), e.getMessage()), e);
    }
    List<Object> cells = new ArrayList<>(List.of(entry.name(), expected.millis()));
    for (Map.Entry<String, Target> target : targets.entrySet()) {
      cells.add(cell(entry, expected, target.getKey(), target.getValue()));
    }
    table.row(cells.toArray());
  }

  private Object cell(Suite.Entry entry, Measurement expected, String title, Target target)
      throws IOException {
    Measurement found;
    try {
      found = Measurement.of(entry, target, time);
    } catch (SQLException e) {
      failures.add("%s, %s: %s".formatted(entry.name(), title, e.getMessage()));
      return "failed";
    }
    if (!found.rows().equals(expected.rows())) {
      failures.add(
          "%s, %s: the rows differ (%d, and %d in PostgreSQL)"
              .formatted(entry.name(), title, found.rows().size(), expected.rows().size()));
      return "differs";
    }
    double ratio = found.millis() / expected.millis();
    logRatios.computeIfAbsent(title, _ -> new DoubleSummaryStatistics()).accept(Math.log(ratio));
    slow.merge(title, ratio > SLOW_RATIO && found.millis() > SLOW_MILLIS ? 1 : 0, Integer::sum);
    return ratio;
  }

  /// Prints the summary and the failures, and returns whether there were none.
  boolean conclude() {
    List<Object> means = new ArrayList<>(List.of("geometric mean", ""));
    List<Object> counts = new ArrayList<>(List.of("over 5 ms and 10 times", ""));
    for (String title : targets.keySet()) {
      DoubleSummaryStatistics logs = logRatios.get(title);
      means.add(logs == null ? "" : (Object) Math.exp(logs.getAverage()));
      counts.add(slow.getOrDefault(title, 0).toString());
    }
    table.row(means.toArray());
    table.row(counts.toArray());
    failures.forEach(out::println);
    out.println();
    out.flush();
    return failures.isEmpty();
  }
}
