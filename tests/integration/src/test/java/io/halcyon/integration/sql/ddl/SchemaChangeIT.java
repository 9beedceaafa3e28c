package io.halcyon.integration.sql.ddl;

import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests DDL concurrent with transactions on two routers, each with a catalog lease.
///
/// Uses one node, because three nodes rebalance their leaders in the first seconds, which loses
/// metadata locks.
class SchemaChangeIT {
  private static final String SERIALIZATION_FAILURE = "40001";

  private static EmbeddedCluster cluster;
  private static Router second;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(3).spreadTables().start();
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

  /// Runs queries until both routers have had time to acquire catalog leases.
  private static void warm(Connection... connections) throws SQLException {
    long end = System.nanoTime() + 2_500_000_000L;
    while (System.nanoTime() < end) {
      for (Connection connection : connections) {
        assertThat(ask(connection, "select count(*) from anchor")).isEqualTo("0");
      }
    }
  }

  @Test
  void aChangeIsSeenAtEveryRouterAtOnce() throws Exception {
    try (Connection here = first();
        Connection there = second()) {
      run(here, "create table anchor (id int primary key)");
      for (int round = 0; round < 2; round++) {
        warm(here, there);
        run(here, "create table made (id int primary key)");
        run(there, "insert into made values (1)");
        warm(here, there);
        run(there, "alter table made add column more text default 'x'");
        assertThat(ask(here, "select * from made")).isEqualTo("1 x");
        assertThat(ask(here, "select count(*) from pg_attribute where attname = 'more'"))
            .isEqualTo("1");
        warm(here, there);
        run(there, "drop table made");
        assertThat(ask(here, "select count(*) from pg_class where relname = 'made'"))
            .isEqualTo("0");
        assertThatThrownBy(() -> ask(here, "select * from made"))
            .hasMessageContaining("relation \"made\" does not exist");
      }
      run(here, "drop table anchor");
    }
  }

  @Test
  void anOpenTransactionOutlivesItsLeaseIfTheSchemaStays() throws Exception {
    try (Connection here = first();
        Connection there = second()) {
      run(here, "create table anchor (id int primary key)");
      run(here, "create table slow (id int primary key)");
      warm(here, there);
      here.setAutoCommit(false);
      run(here, "insert into slow values (1)");
      CountDownLatch never = new CountDownLatch(1);
      assertThat(never.await(4, java.util.concurrent.TimeUnit.SECONDS)).isFalse();
      run(here, "insert into slow values (2)");
      here.commit();
      here.setAutoCommit(true);
      assertThat(ask(there, "select count(*) from slow")).isEqualTo("2");
      run(here, "drop table slow");
      run(here, "drop table anchor");
    }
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

  @Test
  void aSequenceHasNoGapsAndGrowsWithRealTimeAtAllRouters() throws Exception {
    try (Connection connection = first()) {
      run(connection, "create sequence numbers");
    }
    AtomicLong greatestGiven = new AtomicLong();
    Set<Long> given = ConcurrentHashMap.newKeySet();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> takers = new ArrayList<>();
      for (int taker = 0; taker < 12; taker++) {
        boolean here = taker % 2 == 0;
        takers.add(
            threads.submit(() -> {
              try (Connection connection = here ? first() : second()) {
                for (int i = 0; i < 25; i++) {
                  long before = greatestGiven.get();
                  long value = Long.parseLong(ask(connection, "select nextval('numbers')"));
                  assertThat(value).isGreaterThan(before);
                  greatestGiven.accumulateAndGet(value, Math::max);
                  given.add(value);
                }
              }
              return true;
            }));
      }
      for (Future<?> taker : takers) {
        taker.get();
      }
    }
    assertThat(given).hasSize(300);
    assertThat(greatestGiven).hasValue(300);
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
}
