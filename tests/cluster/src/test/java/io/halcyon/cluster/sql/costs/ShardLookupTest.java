package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lookups at the shards. A transaction that may write reads through the router, so it gives the
/// answers to compare with. The tables `near`, which is colocated, and `far` have the same rows.

@Tag("slow")
class ShardLookupTest {
  private static final Pattern TRAFFIC = Pattern.compile("Shard Requests: .*Bytes: (\\d+)");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2);

  @BeforeAll
  static void start() throws Exception {
    try (Connection connection = CLUSTER.connect()) {
      for (String table : List.of("near", "far")) {
        Jdbc.run(
            connection,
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
  }

  private static long bytesSent(Connection connection, String query) throws SQLException {
    Matcher traffic =
        TRAFFIC.matcher(String.join("\n", Jdbc.rows(connection, "explain analyze " + query)));
    assertThat(traffic.find()).isTrue();
    return Long.parseLong(traffic.group(1));
  }

  /// The tables have no statistics, which would make their scans cheaper than their indexes.

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*), sum(n) from near where tags @> '{1,2}'",
        "select count(*), sum(n) from far where tags @> '{1,2}'",
        "select id from far where tags && '{3,4}' order by n desc limit 3",
        "select id from near where tags @> '{1}' and n % 100 = 1 order by id limit 40",
        "select sum(n) from near where k between 0 and 9999 and id + n <> 6000",
        "select n from near order by id offset 5900 limit 2",
        "select n from near where k between 0 and 9999 order by k desc offset 5900 limit 2"
      })
  void shardsSendLessForTheSameAnswer(String query) throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      Jdbc.run(connection, "begin");
      List<String> expected = Jdbc.rows(connection, query);
      long atRouter = bytesSent(connection, query);
      Jdbc.run(connection, "rollback", "begin read only");
      long atShards = bytesSent(connection, query);
      Jdbc.run(connection, "rollback");

      assertThat(Jdbc.rows(connection, query)).isEqualTo(expected);
      assertThat(atShards).isLessThan(atRouter / 2);
    }
  }
}
