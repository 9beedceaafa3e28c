package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.core.failure.SqlState;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Measures whether the cost of DDL depends only on the objects that it touches, and whether DDL
/// blocks unnecessarily.
final class DdlCost {
  /// A cost may grow by half over the sizes and still count as flat.
  private static final Report.Target FLAT = new Report.Target("<= 1.5", 0, 1.5);

  private static final int ELSEWHERE_MILLIS_MAX = 500;
  private static final int WARM_UP_CYCLES = 40;
  private static final int CYCLES = 21;
  private static final int TABLES_PER_COMMIT = 250;

  private final Cluster cluster;
  private final Report report;

  DdlCost(Cluster cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  void besideReader() throws SQLException, InterruptedException {
    cluster.balance();
    besideReader("COMMENT", "commented", "COMMENT ON TABLE commented IS 'read meanwhile'");
    besideReader(
        "CREATE INDEX CONCURRENTLY", "indexed", "CREATE INDEX CONCURRENTLY ON indexed (n)");
  }

  private void besideReader(String name, String table, String ddl) throws SQLException {
    try (Sql sql = cluster.sql();
        Sql reader = cluster.sql()) {
      sql.execute("CREATE TABLE " + table + " (id int PRIMARY KEY, n int)");
      sql.change("INSERT INTO " + table + " SELECT g, g FROM generate_series(1, 1000) g", 1_000);
      reader.execute("BEGIN");
      reader.expect("SELECT count(*) FROM " + table, List.of(1_000L));
      sql.execute("SET statement_timeout = '10s'");
      String figure = name + " beside an open reader";
      try {
        report.outcome(figure, Report.number(sql.time(ddl)) + " ms", "completes", true, "");
      } catch (SQLException e) {
        if (!SqlState.QUERY_CANCELED.equals(e.getSQLState())) {
          throw e;
        }
        report.outcome(figure, "> 10 s", "completes", false, "timed out");
      }
      reader.expect("SELECT count(*) FROM " + table + " WHERE n <= 10", List.of(10L));
      reader.execute("COMMIT");
    }
  }

  /// Commits migrations of ascending sizes, while DDL runs in another database.
  void migrations(List<Integer> sizes) throws SQLException, InterruptedException {
    double firstMillis = migration(sizes.getFirst());
    for (int size : sizes.subList(1, sizes.size())) {
      report.figure(
          "migration of %d objects: COMMIT per object, to %d objects"
              .formatted(size, sizes.getFirst()),
          migration(size) / size / (firstMillis / sizes.getFirst()),
          "x",
          FLAT,
          "");
    }
  }

  private double migration(int objects) throws SQLException, InterruptedException {
    String name = "migration of " + objects + " objects";
    double millis;
    try (Sql admin = cluster.sql();
        Sql elsewhere = cluster.sql()) {
      admin.execute("CREATE DATABASE migrated");
      try (Sql sql = cluster.sql("migrated")) {
        sql.execute("BEGIN");
        for (int i = 0; i < objects; i++) {
          sql.execute(
              i % 2 == 0
                  ? createTable("t" + i)
                  : "CREATE FUNCTION f%d(a int) RETURNS int LANGUAGE sql AS 'SELECT a + %d'"
                      .formatted(i, i));
        }
        // The COMMIT must find that the catalog has changed since BEGIN.
        cycleMillis(elsewhere);
        AtomicLong next = new AtomicLong();
        try (LatencyProbe probe =
            LatencyProbe.start(() ->
                elsewhere.execute(
                    createTable("beside_" + objects + "_" + next.getAndIncrement())))) {
          millis = sql.time("COMMIT");
          sql.expect(
              "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'",
              List.of((objects + 1L) / 2));
          report.figure(name + ": COMMIT", millis, "ms", "");
          report.latency(
              name + ": longest DDL in another database",
              probe.takeAfterNextSuccess(),
              ELSEWHERE_MILLIS_MAX);
        }
      }
      admin.execute("DROP DATABASE migrated WITH (FORCE)");
    }
    return millis;
  }

  void manyTables(int tables) throws SQLException {
    try (Sql sql = cluster.sql()) {
      sql.execute("CREATE DATABASE crowded");
      medianMillis(sql, WARM_UP_CYCLES);
      double few = medianMillis(sql, CYCLES);
      try (Sql crowded = cluster.sql("crowded")) {
        long start = System.nanoTime();
        for (int first = 0; first < tables; first += TABLES_PER_COMMIT) {
          crowded.execute(
              IntStream.range(first, Math.min(tables, first + TABLES_PER_COMMIT))
                  .mapToObj(i -> createTable("t" + i))
                  .collect(Collectors.joining(";", "BEGIN;", ";COMMIT")));
        }
        String count = Report.number(tables) + " tables";
        report.figure(
            "creating " + count,
            Waits.secondsSince(start),
            "s",
            TABLES_PER_COMMIT + " per transaction");
        compare(count + " in another database", medianMillis(sql, CYCLES), few);
        compare(count + " in the same database", medianMillis(crowded, CYCLES), few);
      }
    }
  }

  private void compare(String situation, double many, double few) {
    report.figure(
        "DDL with " + situation + ", to few tables",
        many / few,
        "x",
        FLAT,
        "%s against %s ms for four statements".formatted(Report.number(many), Report.number(few)));
  }

  private static double medianMillis(Sql sql, int cycles) throws SQLException {
    double[] millis = new double[cycles];
    for (int i = 0; i < cycles; i++) {
      millis[i] = cycleMillis(sql);
    }
    Arrays.sort(millis);
    return millis[cycles / 2];
  }

  private static double cycleMillis(Sql sql) throws SQLException {
    return sql.time(createTable("cycled"))
        + sql.time("ALTER TABLE cycled ADD COLUMN extra int")
        + sql.time("CREATE INDEX ON cycled (n)")
        + sql.time("DROP TABLE cycled");
  }

  private static String createTable(String name) {
    return "CREATE TABLE " + name + " (id int PRIMARY KEY, n int, note text)";
  }
}
