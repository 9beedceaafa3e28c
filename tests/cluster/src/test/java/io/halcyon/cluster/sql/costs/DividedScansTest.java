package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The answers of scans that are long enough for their shard to divide them if it has idle cores.
@Tag("slow")
class DividedScansTest {
  private static final int LINES = 39_000;

  /// Each order has three lines, so subranges also begin within an order.
  private static final String BALANCE =
      "select count(*), sum(3 * l.price - o.total) from lines l left join orders o on o.id = l.id";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  @BeforeAll
  static void start() throws Exception {
    try (Connection connection = CLUSTER.connect()) {
      ask(
          connection,
          """
          create table orders (id int primary key, total int);
          create table lines (id int, n int, price int, primary key (id, n));
          insert into orders select i, 3 * i from generate_series(0, 12999) i;
          insert into lines select i / 3, i % 3, i / 3 from generate_series(0, 38999) i
          """);
      ask(connection, "analyze");
    }
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    return String.join("\n", Jdbc.rowsIfAny(connection, sql, " "));
  }

  @Test
  void eachRowCountsOnceAndComesInKeyOrder() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      assertThat(ask(connection, BALANCE)).isEqualTo(LINES + " 0");
      assertThat(ask(connection, "select 3 * id + n from lines where price >= 0").lines())
          .map(Integer::valueOf)
          .isEqualTo(IntStream.range(0, LINES).boxed().toList());
      assertThat(ask(connection, "select id, n from lines order by price desc, -n limit 2"))
          .isEqualTo("12999 2\n12999 1");
    }
  }

  @Test
  void ownWritesShowInEverySubrangeAndNotInAnEarlierSnapshot() throws SQLException {
    String totals = "select count(*), sum(price - id) from lines";
    try (Connection writer = CLUSTER.connect();
        Connection reader = CLUSTER.connect()) {
      ask(reader, "begin isolation level repeatable read");
      assertThat(ask(reader, totals)).isEqualTo(LINES + " 0");
      ask(writer, "begin; update lines set price = price + 1 where id % 1000 = 0");
      ask(writer, "savepoint s; delete from lines where id % 1000 = 500");

      assertThat(ask(writer, totals)).isEqualTo((LINES - 39) + " 39");
      assertThat(ask(writer, BALANCE)).isEqualTo((LINES - 39) + " 117");
      ask(writer, "rollback to s; commit");
      assertThat(ask(writer, totals)).isEqualTo(LINES + " 39");
      assertThat(ask(reader, BALANCE)).isEqualTo(LINES + " 0");
      ask(writer, "update lines set price = id where id % 1000 = 0");
    }
  }
}
