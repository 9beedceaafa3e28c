package io.halcyon.integration.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.cli.Run;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.integration.Pages;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Pushed-down scans, cached tables and key blocks beside what only a real cluster has: splits,
/// subscriptions, erasures, restores and metrics.
@Timeout(300)
class ReadsDuringOperationsIT {
  private static final String BALANCE =
      "select count(*), sum(2 * l.price - o.total + s.fee) from lines l left join orders o on o.id = l.id left join shops s on s.id = o.shop";

  /// Queries whose answers no change of {@link #swap} alters.
  private static final List<String> INVARIANTS =
      List.of(
          "select count(*), sum(n - k) from near where tags @> '{0,2}'",
          "select count(*), sum(n - k) from far where tags && '{2,3}'",
          "select count(*), sum(n - k) from near where k between 0 and 9999",
          "select md5(string_agg(n::text, '')) from (select n from near where k between 0 and 9999 order by k desc) x",
          "select n from near where k between 0 and 9999 order by k offset 5000 limit 2",
          "select n from near where k between 0 and 9999 order by k desc offset 5000 limit 2");

  private static EmbeddedCluster cluster;
  private static Connection sql;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(1)
            .shards(2)
            .routerSettings(config ->
                ConfigLoader.of("router", config)
                    .file("test", "router: {transactions: {hold-after: 1s}}")
                    .load()
                    .value())
            .readyWithin(Duration.ofMinutes(5))
            .start();
    sql = Jdbc.connect(cluster);
    run(sql, "set default_table_placement = spread");
  }

  @AfterAll
  static void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  /// Each order's total is the sum of its lines.
  @Test
  void bothInputsOfAJoinShowOneSnapshotDuringCommitsAndASplit() throws Exception {
    run(
        sql,
        """
        create table shops (id int primary key, fee int) with (key_blocks = off);
        create table orders (id int primary key, shop int, total int) with (key_blocks = off);
        create table lines (id int, n int, price int, primary key (id, n)) with (key_blocks = off);
        insert into shops select i, 0 from generate_series(0, 9) i;
        insert into orders select i, i % 10, 2 * i from generate_series(0, 5999) i;
        insert into lines select i / 2, i % 2, i / 2 from generate_series(0, 11999) i
        """,
        "analyze shops, orders, lines");
    assertThat(rows(sql, "explain " + BALANCE)).anyMatch(line -> line.contains("Colocated"));
    FutureTask<Integer> changes =
        new FutureTask<>(() -> {
          try (Connection writer = Jdbc.connect(cluster)) {
            for (int i = 0; i < 20; i++) {
              run(
                  writer,
                  "with o as (update orders set total = total + 2 where id in (1, 2, 3, 4000, 5999) returning id) update lines set price = price + 1 where n in (0, 1) and id in (select id from o)");
            }
          }
          return cluster.splitShard(1);
        });
    Thread.ofVirtual().start(changes);
    do {
      assertThat(rows(sql, BALANCE)).containsExactly("12000|0");
    } while (!changes.isDone());
    assertThat(changes.get()).isPositive();
    assertThat(rows(sql, BALANCE)).containsExactly("12000|0");
  }

  /// The tables `near`, which is colocated, and `far` have the same rows.
  private static void createIndexedTables() throws SQLException {
    for (String table : List.of("near", "far")) {
      run(
          sql,
          "create table %s (id int primary key, k int, n int, tags int[], big text) with (placement = %s)"
              .formatted(table, table.equals("near") ? "colocated" : "spread"),
          "create index on %1$s (k); create index on %1$s using gin (tags)".formatted(table),
          """
          insert into %s select g, g, g, array[g %% 2, 2 + g %% 3],
            case when g = 3000 then repeat('x', 1100000) end from generate_series(0, 5999) g
          """
              .formatted(table));
    }
  }

  private static List<String> answers(Connection connection) throws SQLException {
    List<String> answers = new ArrayList<>();
    for (String query : INVARIANTS) {
      answers.add(String.join(",", rows(connection, query)));
    }
    return answers;
  }

  /// Exchanges the values of pairs of rows in both tables, which takes two phases and so leaves
  /// intents. Many rows make intent batches.
  private static void swap(Connection writer, int rows) throws SQLException {
    run(writer, "begin");
    for (String table : List.of("near", "far")) {
      run(
          writer,
          """
          update %1$s a set k = b.k, n = b.n, tags = b.tags from %1$s b
          where a.id >= 4096 and a.id < %2$d and b.id >= 4096 and b.id < %2$d and b.id = a.id # 1
          """
              .formatted(table, 4096 + rows));
    }
    run(writer, "commit");
  }

  @Test
  void entriesAndRowsShowOneSnapshotDuringCommitsAndASplit() throws Exception {
    createIndexedTables();
    int shard =
        Integer.parseInt(
            rows(sql, "select shard from halcyon_table_placement where tablename = 'near'")
                .getFirst());
    try (Connection reader = Jdbc.connect(cluster);
        Connection old = Jdbc.connect(cluster)) {
      String ids = "select md5(string_agg(id::text, '' order by id)) from %s where tags @> '{0,2}'";
      run(old, "begin isolation level repeatable read read only");
      List<String> oldIds = rows(old, ids.formatted("near"));
      run(reader, "begin");
      List<String> expected = answers(reader);
      run(reader, "rollback");
      FutureTask<Integer> changes =
          new FutureTask<>(() -> {
            try (Connection writer = Jdbc.connect(cluster)) {
              for (int i = 0; i < 11; i++) {
                swap(writer, i % 2 == 0 ? 1_200 : 6);
              }
              run(
                  writer,
                  "update near set id = id + 10000 where id < 6",
                  "update far set id = id + 10000 where id < 6");
            }
            return cluster.splitShard(shard);
          });
      Thread.ofVirtual().start(changes);
      do {
        assertThat(answers(reader)).isEqualTo(expected);
      } while (!changes.isDone());
      assertThat(changes.get()).isPositive();

      assertThat(answers(reader)).isEqualTo(expected);
      assertThat(answers(old)).isEqualTo(expected);
      assertThat(rows(old, ids.formatted("far"))).isEqualTo(oldIds);
      assertThat(rows(reader, ids.formatted("far")))
          .isNotEqualTo(oldIds)
          .isEqualTo(rows(reader, ids.formatted("near")));
    }
  }

  /// Every attempt must have the right rows. The router has no cache for a while after a write.
  private static void isCached(String query, String expected) throws Exception {
    Eventually.matches(
        "a read from the cache",
        Duration.ofMinutes(2),
        () ->
            TableRequests.of(cluster, () -> assertThat(rows(sql, query)).containsExactly(expected)),
        List::isEmpty);
  }

  @Test
  void aCachedTableShowsTheWritesOfASubscription() throws Exception {
    String address = cluster.routerPostgresAddress();
    String table = "create table item (id int primary key, price int)";
    run(
        sql,
        table + " with (cached = on, placement = colocated)",
        "insert into item values (1, 10)");
    isCached("select price from item where id = 1", "10");
    run(sql, "create database source");
    try (Connection source = Jdbc.connectToDatabase(address, "source")) {
      run(
          source,
          table,
          "insert into item values (4, 14)",
          "create publication prices for all tables");
      run(
          sql,
          "create subscription prices connection 'host=%s user=halcyon dbname=source' publication prices"
              .formatted(address.replace(":", " port=")));
      awaitCachedPrice("14");
      run(source, "update item set price = 15");
      awaitCachedPrice("15");
    } finally {
      run(sql, "drop subscription if exists prices", "drop table item");
    }
  }

  /// Once the shards have a price, which they return to a locking read, no read may miss it.
  private static void awaitCachedPrice(String price) throws Exception {
    String query = "select price from item where id = 4";
    Eventually.holds(
        "the applied change",
        Duration.ofMinutes(2),
        () -> rows(sql, query + " for key share").contains(price));
    isCached(query, price);
  }

  @Test
  @Tag("release")
  void anErasureOfDroppedValuesChangesNoRowOfACachedTable() throws Exception {
    run(
        sql,
        "create table rate (id int primary key, code text unique, secret text) with (cached = on, placement = colocated)",
        "insert into rate values (1, 'c1', 'x')",
        "alter table rate drop secret");
    isCached("table rate", "1|c1");
    var _ = Erasures.erase(cluster);
    isCached("table rate", "1|c1");
    run(sql, "drop table rate");
  }

  @Test
  void aRestoredTableKeepsItsKeyBlocks(@TempDir Path directory) throws Exception {
    run(
        sql,
        "create table kept (id bigint primary key, v int)",
        "insert into kept select i, i from generate_series(-4096, 4095) i");
    halcyon("backup", "create", "--to=" + directory.resolve("backup"));
    run(sql, "drop table kept");
    halcyon("restore", "--from=" + directory.resolve("backup"), "--table=kept");
    assertThat(rows(sql, "select v from kept where id = -300")).containsExactly("-300");
    int pages = 32;
    List<Request> reads =
        TableRequests.of(
            cluster,
            () -> {
              for (int i = 0; i < pages; i++) {
                String page =
                    "select v from kept where id > %d order by id limit 20"
                        .formatted(248 * i - 3_997);
                assertThat(rows(sql, page)).hasSize(20);
              }
            });
    assertThat(reads).hasSizeBetween(pages, pages * 6 / 5);
  }

  private static void halcyon(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--router=" + cluster.routerAddress());
    Run run = Run.halcyon(line);
    assertThat(run.code()).as(run.err()).isZero();
  }

  /// The query stalls before a read that has a snapshot and no coordinator.
  @Test
  void theSnapshotOfALongAutocommitQueryIsProtected() throws Exception {
    run(sql, "create table pair (id int primary key)", "insert into pair values (1), (2)");
    AtomicBoolean first = new AtomicBoolean(true);
    cluster
        .router()
        .observe(request -> {
          if (request instanceof Request.Read read
              && read.reader() == null
              && request.latest() != 0
              && first.getAndSet(false)) {
            assertThatCode(ReadsDuringOperationsIT::awaitProtectedSnapshot)
                .doesNotThrowAnyException();
          }
          return _ -> {};
        });
    try {
      while (first.get()) {
        assertThat(
                rows(
                    sql,
                    "select (select id from pair where id = 1), (select id from pair where id = 2)"))
            .containsExactly("1|2");
      }
    } finally {
      cluster.router().observe(RequestObserver.NONE);
    }
  }

  private static void awaitProtectedSnapshot() {
    Eventually.holds(
        "the router protects a snapshot",
        () ->
            Pages.get(cluster.routerHttpAddress(), "/metrics")
                .body()
                .lines()
                .anyMatch(line -> line.matches("halcyon_router_oldest_read_seconds\\S* [1-9].*")));
  }
}
