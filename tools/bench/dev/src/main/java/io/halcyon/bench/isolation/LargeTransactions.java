package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.isolation.LargeTable.Dml;
import io.halcyon.bench.isolation.LargeTable.Timing;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Single statements over many indexed rows: their time against PostgreSQL's, how it grows, and how
/// long statements on another table take meanwhile.
final class LargeTransactions {
  private static final int POSTGRES_RATIO_MAX = 15;
  private static final int BYSTANDER_MILLIS_MAX = 500;

  /// Time per row may grow by half over the sizes and still count as linear.
  private static final Report.Target LINEAR = new Report.Target("<= 1.5", 0, 1.5);

  private static final int BYSTANDER_ROWS = 32;
  private static final int WARM_UP_ROWS = 30_000;

  private record Case(Dml dml, long rows) {}

  private final Report report;
  private final List<Dml> statements;
  private final Map<Case, Timing> postgres = new HashMap<>();
  private final Map<Case, Timing> halcyon = new LinkedHashMap<>();

  LargeTransactions(Report report, Collection<Dml> statements) {
    this.report = report;
    this.statements = statements.stream().distinct().sorted().toList();
  }

  /// Measures the reference. No cluster should run meanwhile.
  void onPostgres(String url, long rows) throws SQLException {
    try (Sql sql = new Sql(url)) {
      LargeTable table =
          new LargeTable(sql, "halcyon_bench_" + ProcessHandle.current().pid(), rows);
      table.create(!statements.contains(Dml.INSERT));
      for (Dml dml : statements) {
        postgres.put(new Case(dml, rows), table.run(dml));
      }
      // Otherwise autovacuum would run during Halcyon's turn.
      table.drop();
    }
  }

  void onHalcyon(Cluster cluster, long rows) throws SQLException, InterruptedException {
    try (Sql sql = cluster.sql();
        Sql bystander = cluster.sql()) {
      sql.execute("CREATE TABLE IF NOT EXISTS bystander (id int PRIMARY KEY, n bigint)");
      sql.execute(
          "INSERT INTO bystander SELECT g, 0 FROM generate_series(0, %d) g ON CONFLICT DO NOTHING"
              .formatted(BYSTANDER_ROWS));
      AtomicLong next = new AtomicLong();
      try (LatencyProbe probe =
          LatencyProbe.start(() ->
              bystander.change(
                  "UPDATE bystander SET n = n + 1 WHERE id = "
                      + next.getAndIncrement() % BYSTANDER_ROWS,
                  1))) {
        // Compilation time in the smallest size would make the growth look better than it is.
        if (halcyon.isEmpty() && statements.contains(Dml.INSERT)) {
          warmUp(sql, Math.min(rows, WARM_UP_ROWS));
        }
        LargeTable table = new LargeTable(sql, "large_" + rows, rows);
        table.create(!statements.contains(Dml.INSERT));
        for (Dml dml : statements) {
          probe.take();
          Timing timing = table.run(dml);
          print(new Case(dml, rows), timing, probe.takeAfterNextSuccess());
        }
      }
    }
  }

  private void warmUp(Sql sql, long rows) throws SQLException {
    LargeTable table = new LargeTable(sql, "warm_up", rows);
    table.create(false);
    for (Dml dml : statements) {
      table.run(dml);
    }
  }

  private void print(Case measured, Timing timing, LatencyProbe.Window bystander) {
    String name =
        "%s of %s rows".formatted(measured.dml(), Report.number((double) measured.rows()));
    Timing reference = postgres.get(measured);
    if (reference == null) {
      report.figure(name + ": with first read", timing.seconds(), "s", timing.detail());
    } else {
      report.figure(
          name + ": with first read, to PostgreSQL",
          timing.seconds() / reference.seconds(),
          "x",
          Report.Target.atMost(POSTGRES_RATIO_MAX),
          timing.detail() + " against " + reference.detail());
    }
    report.latency(name + ": longest on another table", bystander, BYSTANDER_MILLIS_MAX);
    halcyon.entrySet().stream()
        .filter(each -> each.getKey().dml() == measured.dml())
        .findFirst()
        .ifPresent(first ->
            report.figure(
                name
                    + ": time per row, to "
                    + Report.number((double) first.getKey().rows())
                    + " rows",
                timing.seconds()
                    / measured.rows()
                    / (first.getValue().seconds() / first.getKey().rows()),
                "x",
                LINEAR,
                ""));
    halcyon.put(measured, timing);
  }
}
