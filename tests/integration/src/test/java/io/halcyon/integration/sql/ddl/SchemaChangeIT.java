package io.halcyon.integration.sql.ddl;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Index builds and table rewrites on real stores, beside writers on two routers.
///
/// Uses one node, because three nodes rebalance their leaders in the first seconds, which loses
/// metadata locks.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SchemaChangeIT {
  private static final String TABLE =
      """
      create table t as select id, id * 7919 % 10007 as v, repeat(md5(id::text), 15) as s
        from generate_series(1, 6000) id
      """;

  private static final String CHECK =
      """
      select bt_index_check(indexrelid) from pg_index join pg_class c on c.oid = indrelid
        where relkind = 'r' and relnamespace = 'public'::regnamespace
      """;

  private static EmbeddedCluster cluster;
  private static Router second;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(1).spreadTables().start();
    List<String> contacts =
        cluster.ports().nodes().stream().map(node -> "127.0.0.1:" + node.rpc()).toList();
    second =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(contacts)
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
  }

  @AfterAll
  static void stop() {
    second.close();
    cluster.close();
  }

  private static Connection first() throws SQLException {
    return Jdbc.connect(cluster);
  }

  private static Connection second() throws SQLException {
    return Jdbc.connect(second.postgresAddress());
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    return Jdbc.rows(connection, sql, " ").getFirst();
  }

  @Test
  void writesDuringDdlAreConsistentWithTheNewSchema() throws Exception {
    try (Connection connection = first()) {
      run(connection, "create table t (id int primary key, v int not null, w text)");
    }
    AtomicBoolean over = new AtomicBoolean();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Integer>> writers = new ArrayList<>();
      for (int writer = 0; writer < 8; writer++) {
        int number = writer;
        writers.add(threads.submit(() -> write(number, over)));
      }
      try (Connection connection = second()) {
        for (int round = 0; round < 4; round++) {
          run(connection, "create index t_v on t (v)");
          run(connection, "alter table t add column extra int default 5");
          assertThat(ask(connection, "select count(*) from t where extra is null")).isEqualTo("0");
          run(connection, "alter table t drop column extra");
          run(connection, "alter table t alter column v type bigint");
          run(connection, "alter table t alter column w type varchar(9) using left(w, 9)");
          run(connection, "alter table t alter column v type int, alter w type text");
          if (round < 3) {
            run(connection, "drop index t_v");
          }
        }
      } finally {
        over.set(true);
      }
      for (Future<Integer> writer : writers) {
        assertThat(writer.get()).isGreaterThan(0);
      }
    }
    try (Connection connection = first()) {
      String byIndex = ask(connection, "select count(*), sum(v) from t where v >= 0");
      String byTable = ask(connection, "select count(*), sum(v) from t where v + 0 >= 0");
      assertThat(byIndex).isEqualTo(byTable);
      run(connection, "select bt_index_check('t_v')");
      run(connection, "drop table t");
    }
  }

  /// Writes this writer's own rows until `over` is set, in autocommit mode or in explicit
  /// transactions. No write may fail. Returns the number of writes.
  private static int write(int number, AtomicBoolean over) throws SQLException {
    Random random = new Random(number);
    int written = 0;
    try (Connection connection = number % 2 == 0 ? first() : second()) {
      boolean block = number >= 2;
      connection.setAutoCommit(!block);
      if (block && number < 6) {
        connection.setTransactionIsolation(
            number < 4
                ? Connection.TRANSACTION_READ_COMMITTED
                : Connection.TRANSACTION_REPEATABLE_READ);
      }
      while (!over.get()) {
        int id = number * 1_000 + random.nextInt(100);
        String sql =
            switch (random.nextInt(3)) {
              case 0 -> "delete from t where id = " + id;
              case 1 -> "update t set v = v + 1 where id = " + id;
              default ->
                  "insert into t (id, v, w) values (%d, %d, 'w') on conflict (id) do nothing"
                      .formatted(id, random.nextInt(50));
            };
        run(connection, sql);
        if (block) {
          connection.commit();
        }
        written++;
      }
    }
    return written;
  }

  /// Stores link the files of index builds and table rewrites. First, because it splits the only
  /// shard.
  @Order(1)
  @Test
  void noRecordIsCopiedOnOneShardAcrossSplitsOrOnThree() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertLinks(TABLE);
      assertLinks("alter table t add primary key (id)");
      assertLinks("create index by_s on t (s)");

      Future<?> splits =
          threads.submit(() -> List.of(cluster.splitShard(1), cluster.splitShard(1)));
      do {
        assertLinks("reindex index by_s");
      } while (!splits.isDone());
      splits.get();
      execute(CHECK + "; drop index by_s");

      for (String statement :
          List.of(
              "alter table t drop constraint t_pkey, add primary key (v)",
              "create index concurrently on t (upper(s)) where id % 4 > 0",
              "create index on t using gin ((array[id, v, -id, -v, id + v, id - v, id * 2, v * 2]))")) {
        assertLinks(statement);
      }
      execute(
          "create table p (like t) partition by list (id); create table p1 partition of p default;"
              + " insert into p1 select * from t");
      assertLinks("create index on p (s)");

      AtomicBoolean over = new AtomicBoolean();
      Future<?> writer = threads.submit(() -> reverse(over));
      try {
        assertLinks("alter table t add unique (s)");
      } finally {
        over.set(true);
      }
      writer.get();
      execute(CHECK + "; drop table t, p");
    }
  }

  private static boolean reverse(AtomicBoolean over) throws SQLException {
    try (Connection connection = Jdbc.connect(cluster);
        Statement statement = connection.createStatement()) {
      for (int v = 1; !over.get(); v = v % 10_000 + 1) {
        statement.execute("update t set s = reverse(s) where v = " + v);
      }
    }
    return true;
  }

  private static void assertLinks(String sql) throws IOException, SQLException {
    String files = "halcyon_replica_ingested_bytes_count";
    double before = sum(files);

    execute(sql);

    assertThat(sum(files)).as(sql).isGreaterThan(before);
    assertThat(sum("halcyon_storage_ingest_copied")).as(sql).isZero();
  }

  private static double sum(String metric) throws IOException {
    URI metrics =
        URI.create("http://" + cluster.nodes().getFirst().config().httpListen() + "/metrics");
    try (var page = metrics.toURL().openStream()) {
      List<String> lines =
          new String(page.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.startsWith(metric + "{"))
              .toList();
      assertThat(lines).as(metric).isNotEmpty();
      return lines.stream()
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection = Jdbc.connect(cluster)) {
      Jdbc.run(connection, sql);
    }
  }
}
