package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.SeededTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans after a transaction's own writes stay at the shards. The router's write buffers are so
/// small that a few thousand writes spill.
///
/// Temporary copies of the tables give the expected answers, because their scans are never pushed
/// down. In the statements, `$t` and `$u` stand for either pair of tables.
@Tag("release")
@ParameterizedClass(name = "{0} shards")
@ValueSource(ints = {1, 3})
@SuppressWarnings("NullAway.Init") // start() runs before the tests of each layout
class OwnWritesScansTest {
  private static final int ROWS = 12_000;
  private static final String SETTINGS = "router: {transactions: {buffered-bytes-max: 4194304}}";
  private static final List<String> LEVELS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");
  private static final Pattern TRAFFIC =
      Pattern.compile("Requests: (\\d+).*Bytes\\D*(\\d+)", Pattern.DOTALL);

  /// Aggregates, a filter, top-N, a scan of an index, and colocated and broadcast joins.
  private static final List<String> QUERIES =
      List.of(
          "SELECT count(*), sum(n), max(note) FROM $t",
          "SELECT id % 3, sum(n) FROM $t WHERE n > 10 GROUP BY 1 ORDER BY 1",
          "SELECT id, note FROM $t WHERE id % 2000 = n ORDER BY id + 0",
          "SELECT id, n FROM $t ORDER BY n * 7 % 90 DESC, id + 0 LIMIT 3",
          "SELECT count(*), sum(id) FROM $t WHERE kind > 0",
          "SELECT count(*), sum(t.n * u.n) FROM $t t JOIN $u u USING (id)",
          "SELECT count(*), sum(n) FROM $t t WHERE NOT EXISTS (SELECT FROM $u u WHERE u.id = t.id)",
          "SELECT count(*), sum(t.n * k.weight) FROM $t t JOIN kinds k ON k.id = t.n");

  private static TestCluster cluster;

  private static Connection sql;

  @Parameter int shards;

  @BeforeParameterizedClassInvocation
  static void start(int shards) throws Exception {
    cluster =
        TestCluster.ofShards(shards)
            .spreadTables()
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", SETTINGS).load().value())
            .start();
    sql = cluster.connect();
    String t = "(id int PRIMARY KEY, kind int, n int, note text)";
    String u = "(id int, line int, n int, PRIMARY KEY (id, line))";
    run(sql, "CREATE TABLE t " + t + "; CREATE TABLE u " + u + "; CREATE INDEX ON t (kind)");
    run(sql, "CREATE TEMP TABLE copy_t " + t + "; CREATE TEMP TABLE copy_u " + u);
    run(sql, "CREATE TABLE kinds AS SELECT i AS id, i % 7 AS weight FROM generate_series(0, 50) i");
    write(
        "INSERT INTO $t SELECT 2 * i, i %% 10, i %% 97, md5(i::text) FROM generate_series(1, %d) i"
            .formatted(ROWS));
    write("INSERT INTO $u SELECT id / 4 * 4, id % 4, n FROM $t");
    run(sql, "ANALYZE t, u, kinds");
  }

  @AfterParameterizedClassInvocation
  static void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @BeforeEach
  void begin() throws SQLException {
    run(sql, "BEGIN");
  }

  @AfterEach
  void rollBack() throws SQLException {
    run(sql, "ROLLBACK");
  }

  private static String stored(String statement) {
    return statement.replace("$", "");
  }

  private static String copied(String statement) {
    return statement.replace("$", "copy_");
  }

  private static void write(String statement) throws SQLException {
    run(sql, stored(statement));
    run(sql, copied(statement));
  }

  private static void compare(String query) throws SQLException {
    assertThat(rows(sql, stored(query))).as(query).isEqualTo(rows(sql, copied(query)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"})
  void theRouterReceivesAFewRowsForEachPage(String level) throws Exception {
    run(sql, "SET TRANSACTION ISOLATION LEVEL " + level);
    write("UPDATE $t SET n = n + 1, kind = kind + 1 WHERE id % 26 = 0");
    write("INSERT INTO $t SELECT id + 1, kind, n, note FROM $t WHERE id % 34 = 0");
    write("UPDATE $u SET n = n + 1 WHERE id % 28 = 0");
    // The first 600 rows of a scan are read by the router, unless many of them are deleted.
    checkTraffic(90_000);

    write("DELETE FROM $t WHERE id % 6 > 0");
    write("DELETE FROM $u WHERE id % 12 = 0");
    checkTraffic(4_000);
  }

  /// @param otherBytes what a query may receive apart from the rows of its pages
  private void checkTraffic(int otherBytes) throws SQLException {
    for (String query : QUERIES) {
      compare(query);
      String plan = String.join("\n", rows(sql, "EXPLAIN ANALYZE " + stored(query)));
      Matcher traffic = TRAFFIC.matcher(plan);
      assertThat(traffic.find()).as(plan).isTrue();
      long requests = Long.parseLong(traffic.group(1));
      assertThat(requests).as(plan).isLessThanOrEqualTo(12L * shards);
      assertThat(Long.parseLong(traffic.group(2))).as(plan).isLessThan(otherBytes + 100 * requests);
      assertThat(plan).doesNotContain("at Router");
    }
  }

  @SeededTest(runs = 4)
  void answersAreThoseOfTablesWithoutPushdown(RandomGenerator random) throws SQLException {
    run(sql, "SET TRANSACTION ISOLATION LEVEL " + LEVELS.get(random.nextInt(LEVELS.size())));
    run(sql, "SAVEPOINT s");
    for (int step = 0; step < 8; step++) {
      switch (random.nextInt(6)) {
        case 0 -> run(sql, "SAVEPOINT s");
        case 1 -> run(sql, "ROLLBACK TO s");
        default -> write(change(random));
      }
      compare(QUERIES.get(random.nextInt(QUERIES.size())));
    }
    for (String query : QUERIES) {
      compare(query);
    }
    compare("SELECT a.id, b.line, a.n FROM $u a JOIN $u b USING (id) ORDER BY 1, 2, 3");
    compare("SELECT * FROM $t ORDER BY id + 0");
  }

  private static String change(RandomGenerator random) {
    int from = random.nextInt(2 * ROWS);
    String where =
        random.nextBoolean()
            ? "id BETWEEN %d AND %d".formatted(from, from + (1 << random.nextInt(14)))
            : "id %% %d = 0".formatted(3 + (1 << random.nextInt(1, 10)));
    String statement =
        switch (random.nextInt(7)) {
          case 0 -> "DELETE FROM $t WHERE %s";
          case 1 -> "DELETE FROM $u WHERE %s";
          case 2 -> "UPDATE $t SET n = 96 - n, kind = 9 - kind WHERE %s";
          case 3 -> "UPDATE $t SET note = repeat('x', 900) WHERE %s";
          case 4 -> "UPDATE $u SET n = n + 1 WHERE %s";
          case 5 ->
              "INSERT INTO $t SELECT id + 1, 1, n, '' FROM $t WHERE %s ON CONFLICT DO NOTHING";
          default -> "INSERT INTO $u SELECT id, 9, n FROM $t WHERE %s ON CONFLICT DO NOTHING";
        };
    return statement.formatted(where);
  }
}
