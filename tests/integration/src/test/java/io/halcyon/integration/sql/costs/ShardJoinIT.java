package io.halcyon.integration.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Joins on real shards. Each order's total is the sum of its lines.
class ShardJoinIT {
  private static final String BALANCE =
      "select count(*), sum(2 * l.price - o.total + s.fee) from lines l left join orders o on o.id = l.id left join shops s on s.id = o.shop";

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(3).spreadTables().start();
    try (Connection connection = Jdbc.connect(cluster)) {
      ask(
          connection,
          """
          create table shops (id int primary key, fee int);
          create table orders (id int primary key, shop int, total int);
          create table lines (id int, n int, price int, primary key (id, n));
          create table audit (id int primary key);
          insert into shops select i, 0 from generate_series(0, 9) i;
          insert into orders select i, i % 10, 2 * i from generate_series(0, 5999) i;
          insert into lines select i / 2, i % 2, i / 2 from generate_series(0, 11999) i
          """);
      ask(connection, "analyze");
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    return String.join("\n", Jdbc.rowsIfAny(connection, sql, "\n"));
  }

  @Test
  void shardsJoinAllRowsAndReturnOnlyGroups() throws SQLException {
    try (Connection connection = Jdbc.connect(cluster)) {
      assertThat(ask(connection, "explain analyze " + BALANCE))
          .containsPattern("Shard Fragment.* rows=0 loops=1")
          .containsPattern("Broadcast Left Join.* rows=12000 loops=1")
          .containsPattern("Colocated Left Join.* rows=12000 loops=1")
          .containsPattern("on shops.* rows=10 loops=1")
          .doesNotContain("at Router");
    }
  }

  @Test
  void theColocatedRangeIsInTheReadSet() throws SQLException {
    try (Connection reader = Jdbc.connect(cluster);
        Connection writer = Jdbc.connect(cluster)) {
      ask(reader, "begin isolation level serializable");
      assertThat(ask(reader, "explain analyze " + BALANCE)).contains("Colocated");
      ask(
          writer,
          "begin isolation level serializable; select * from audit; update orders set shop = 1 where id = 5000; commit");
      assertThatThrownBy(() -> ask(reader, "insert into audit values (1); commit"))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"));
    }
  }

  @Test
  @Timeout(300)
  void bothInputsShowOneSnapshotDuringCommitsAndASplit() throws Exception {
    FutureTask<Boolean> changes =
        new FutureTask<>(() -> {
          try (Connection writer = Jdbc.connect(cluster)) {
            for (int i = 0; i < 20; i++) {
              ask(
                  writer,
                  "with o as (update orders set total = total + 2 where id in (1, 2, 3, 4000, 5999) returning id) update lines set price = price + 1 where n in (0, 1) and id in (select id from o)");
            }
          }
          var _ =
              cluster
                  .admin()
                  .changeRing(
                      ChangeRingRequest.newBuilder()
                          .setSplitShard(SplitShard.newBuilder().setShard(1))
                          .build(),
                      Duration.ofMinutes(2));
          return true;
        });
    Thread.ofVirtual().start(changes);
    try (Connection reader = Jdbc.connect(cluster)) {
      while (!changes.isDone() || (changes.get() && !hasSplit())) {
        assertThat(ask(reader, BALANCE)).isEqualTo("12000\n0");
      }

      assertThat(ask(reader, BALANCE)).isEqualTo("12000\n0");
    }
  }

  private static boolean hasSplit() {
    var state = cluster.admin().cluster().getState();
    return state.getLastShard() > 3 && !state.hasSplit();
  }
}
