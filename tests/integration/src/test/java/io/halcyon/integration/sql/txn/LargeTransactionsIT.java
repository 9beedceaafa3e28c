package io.halcyon.integration.sql.txn;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Statements whose writes are more than the router may buffer, and whose rows are more than a
/// statement may hold.
@Tag("release")
class LargeTransactionsIT {
  private static final String SETTINGS =
      """
      router:
        transactions: {buffered-bytes-max: 1048576, writes-max: 100000}
        sql: {statement-bytes-max: 1048576, spill-bytes-max: 8388608}
      """;
  private static final String TOTALS = "SELECT count(*), sum(n) FROM t";
  private static final String UNCHANGED = "4000|8002000";

  private static EmbeddedCluster cluster;
  private static int schemas;
  private Connection sql;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(1)
            .shards(3)
            .spreadTables()
            .readyWithin(Duration.ofMinutes(5))
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", SETTINGS).load().value())
            .start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Connection connect() throws SQLException {
    return Jdbc.connect(cluster, "currentSchema=s" + schemas);
  }

  @BeforeEach
  void fill() throws SQLException {
    schemas++;
    sql = connect();
    run(
        sql,
        "CREATE SCHEMA s" + schemas,
        "CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE, pad text DEFAULT repeat('x', 200))",
        "INSERT INTO t VALUES (1, 1)",
        "INSERT INTO t SELECT i, i FROM generate_series(2, 4000) i");
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    sql.close();
    Eventually.holds("intents are resolved", () -> intents() == 0);
    URL metrics = URI.create("http://" + cluster.routerHttpAddress() + "/metrics").toURL();
    Eventually.holds(
        "temporary files are closed",
        () -> {
          try (InputStream page = metrics.openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.matches("halcyon_router_sql_spill_bytes\\S* 0.0"));
          }
        });
  }

  private static long intents() {
    return cluster.admin().cluster().getReplicasList().stream()
        .mapToLong(replica -> replica.getIntents())
        .sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "SERIALIZABLE"})
  void ownWritesSavepointsAndUniqueKeysWorkAsInMemory(String isolation) throws SQLException {
    run(
        sql,
        "BEGIN ISOLATION LEVEL " + isolation,
        "UPDATE t SET n = n + 10000 WHERE n > 0",
        "SAVEPOINT a");
    assertThat(rows(sql, "DELETE FROM t WHERE id > 1 RETURNING pad, pad || id")).hasSize(3_999);
    assertThat(rows(sql, TOTALS)).containsExactly("1|10001");
    run(sql, "ROLLBACK TO a");
    failsWith(
        "23505",
        () -> run(sql, "INSERT INTO t SELECT i + 5000, i % 3000 FROM generate_series(1, 3001) i"));
    run(sql, "ROLLBACK TO a");
    assertThat(rows(sql, "SELECT id FROM t ORDER BY n DESC LIMIT 2"))
        .containsExactly("4000", "3999");
    run(sql, "COMMIT");

    assertThat(rows(sql, TOTALS)).containsExactly("4000|48002000");
    assertThat(rows(sql, "SELECT id FROM t WHERE n IN (7, 10008)")).containsExactly("8");
  }

  @Test
  void joinsMergesUpsertsAndWithChangeEachRowOnce() throws SQLException {
    String twice = "(SELECT i % 4000 + 1 AS id FROM generate_series(1, 4500) i) s";
    assertThat(rows(sql, "UPDATE t SET pad = 'y' FROM " + twice + " WHERE s.id = t.id RETURNING 1"))
        .hasSize(4_000);
    failsWith(
        "21000",
        () -> run(sql, "MERGE INTO t USING " + twice + " ON s.id = t.id WHEN MATCHED THEN DELETE"));
    failsWith(
        "21000",
        () ->
            run(
                sql,
                "INSERT INTO t SELECT id FROM "
                    + twice
                    + " ON CONFLICT (id) DO UPDATE SET pad = 'z'"));

    run(
        sql,
        "WITH gone AS (DELETE FROM t RETURNING id, n, repeat(pad, 400) AS pad) INSERT INTO t SELECT -id, -n, pad FROM gone");

    assertThat(rows(sql, TOTALS + " WHERE pad = repeat('y', 400)"))
        .containsExactly("4000|-8002000");
  }

  @Test
  void foreignKeysAndTriggersSeeEveryRow() throws Exception {
    run(
        sql,
        "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES t ON DELETE CASCADE DEFERRABLE)",
        "INSERT INTO child VALUES (0, 1)",
        "CREATE TABLE log (id int PRIMARY KEY)",
        "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (OLD.n); RETURN NULL; END'",
        "CREATE TRIGGER note AFTER DELETE ON t FOR EACH ROW WHEN (OLD.id % 500 = 0) EXECUTE FUNCTION note()");
    String orphan =
        "INSERT INTO child SELECT i, CASE i WHEN 77 THEN -1 ELSE 1 END FROM generate_series(1, 10500) i";
    failsWith("23503", () -> run(sql, orphan));
    run(sql, "BEGIN", "SET CONSTRAINTS ALL DEFERRED", orphan);
    failsWith("23503", () -> run(sql, "COMMIT"));
    String lines =
        IntStream.rangeClosed(1, 10_500)
            .mapToObj(i -> i + "\t" + (i % 100 + 1) + "\n")
            .collect(Collectors.joining());
    assertThat(
            sql.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY child FROM STDIN", new StringReader(lines)))
        .isEqualTo(10_500);

    run(sql, "DELETE FROM t WHERE id > 1");

    assertThat(rows(sql, "SELECT count(*) FROM child")).containsExactly("106");
    assertThat(rows(sql, "SELECT count(*), sum(id) FROM log")).containsExactly("8|18000");
  }

  @Test
  void limitsAreReportedBeforeTheSourceEnds() throws SQLException {
    failsWith(
        "53400",
        () ->
            run(sql, "INSERT INTO t SELECT -i, 1 / (60000 - i) FROM generate_series(1, 60000) i"));
    run(sql, "BEGIN", "UPDATE t SET n = -n", "SAVEPOINT a");
    failsWith("53100", () -> run(sql, "UPDATE t SET pad = repeat('x', 17000)"));
    run(sql, "ROLLBACK TO a", "COMMIT");

    assertThat(rows(sql, TOTALS + " WHERE length(pad) = 200")).containsExactly("4000|-8002000");
  }

  /// Starts an update of all rows, and returns when its commit has intents and waits for `holder`.
  private Future<?> halfPrepared(Connection holder) throws Exception {
    Eventually.holds("the table is filled", () -> intents() == 0);
    run(holder, "BEGIN", "SELECT FROM t WHERE id = 4000 FOR UPDATE");
    run(sql, "SET default_transaction_isolation = serializable");
    FutureTask<Boolean> update =
        new FutureTask<>(() -> {
          run(sql, "UPDATE t SET n = -n");
          return true;
        });
    Thread.ofVirtual().start(update);
    Eventually.holds("intents are written", () -> intents() > 5_000);
    return update;
  }

  @Test
  void aCancelledCommitLeavesNothing() throws Exception {
    try (Connection holder = connect()) {
      Future<?> update = halfPrepared(holder);
      sql.unwrap(PGConnection.class).cancelQuery();
      failsWith("57014", update::get);
    }
    assertThat(rows(sql, TOTALS)).containsExactly(UNCHANGED);
  }

  @Test
  void aCommitAndAFeedOutlastASplitMovingTokensAndANodeCrash() throws Exception {
    HalcyonClient client = cluster.client().withTimeout(Duration.ofMinutes(2));
    try (Connection holder = connect();
        var feed =
            client.feed(FeedSpec.tables("s" + schemas + ".t").progress(Duration.ofMillis(50)))) {
      while (feed.poll(Duration.ofMinutes(2)).orElseThrow().resolved().isEmpty()) {
        assertThat(rows(sql, TOTALS)).containsExactly(UNCHANGED);
      }
      Future<?> update = halfPrepared(holder);
      var _ = cluster.splitShard(1);
      int to = cluster.admin().cluster().getState().getRing().getShards(0) % 3 + 1;
      cluster
          .admin()
          .changeRing(
              ChangeRingRequest.newBuilder().setMoveVnode(MoveVnode.newBuilder().setTo(to)).build(),
              Duration.ofMinutes(2));
      cluster.node(1).kill();
      cluster.node(1).start();
      run(holder, "ROLLBACK");
      update.get();
      Eventually.holds(
          "tokens have moved after the batches were resolved",
          () -> cluster.admin().cluster().getState().getRing().getShards(0) == to);

      assertThat(rows(sql, TOTALS)).containsExactly("4000|-8002000");
      List<FeedEvent> events = new ArrayList<>();
      while (events.size() < 4_000) {
        events.addAll(feed.poll(Duration.ofMinutes(2)).orElseThrow().events());
      }
      assertThat(events.stream().map(FeedEvent::keyText).distinct()).hasSize(4_000);
      assertThat(events.stream().map(FeedEvent::timestamp).distinct()).hasSize(1);
    }
  }
}
