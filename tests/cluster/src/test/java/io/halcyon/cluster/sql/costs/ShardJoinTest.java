package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Joins at the shards. Each order's total is the sum of its lines.
@Tag("slow")
class ShardJoinTest {
  private static final String BALANCE =
      "select count(*), sum(2 * l.price - o.total + s.fee) from lines l left join orders o on o.id = l.id left join shops s on s.id = o.shop";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  @BeforeAll
  static void start() throws Exception {
    try (Connection connection = CLUSTER.connect()) {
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

  private static String ask(Connection connection, String sql) throws SQLException {
    return String.join("\n", Jdbc.rowsIfAny(connection, sql, "\n"));
  }

  @Test
  void shardsJoinAllRowsAndReturnOnlyGroups() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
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
    try (Connection reader = CLUSTER.connect();
        Connection writer = CLUSTER.connect()) {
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
}
