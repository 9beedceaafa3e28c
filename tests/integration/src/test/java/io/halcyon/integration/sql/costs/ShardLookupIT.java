package io.halcyon.integration.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lookups on real shards. A transaction that may write reads through the router, so it gives the
/// answers to compare with. The tables `near`, which is colocated, and `far` have the same rows.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShardLookupIT {
  private static final Pattern TRAFFIC = Pattern.compile("Shard Requests: .*Bytes: (\\d+)");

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

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(2).start();
    try (Connection connection = Jdbc.connect(cluster)) {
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

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static List<String> answers(Connection connection) throws SQLException {
    List<String> answers = new ArrayList<>();
    for (String query : INVARIANTS) {
      answers.add(String.join(",", Jdbc.rows(connection, query)));
    }
    return answers;
  }

  private static long bytesSent(Connection connection, String query) throws SQLException {
    Matcher traffic =
        TRAFFIC.matcher(String.join("\n", Jdbc.rows(connection, "explain analyze " + query)));
    assertThat(traffic.find()).isTrue();
    return Long.parseLong(traffic.group(1));
  }

  /// Runs before automatic statistics make scans of these small tables cheaper than their indexes.
  @Order(1)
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
    try (Connection connection = Jdbc.connect(cluster)) {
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

  /// Exchanges the values of pairs of rows in both tables, which takes two phases and so leaves
  /// intents. Many rows make intent batches.
  private static void swap(Connection writer, int rows) throws SQLException {
    Jdbc.run(writer, "begin");
    for (String table : List.of("near", "far")) {
      Jdbc.run(
          writer,
          """
          update %1$s a set k = b.k, n = b.n, tags = b.tags from %1$s b
          where a.id >= 4096 and a.id < %2$d and b.id >= 4096 and b.id < %2$d and b.id = a.id # 1
          """
              .formatted(table, 4096 + rows));
    }
    Jdbc.run(writer, "commit");
  }

  @Test
  @Timeout(300)
  void entriesAndRowsShowOneSnapshotDuringCommitsAndASplit() throws Exception {
    try (Connection reader = Jdbc.connect(cluster);
        Connection old = Jdbc.connect(cluster)) {
      String ids = "select md5(string_agg(id::text, '' order by id)) from %s where tags @> '{0,2}'";
      Jdbc.run(old, "begin isolation level repeatable read read only");
      List<String> oldIds = Jdbc.rows(old, ids.formatted("near"));
      Jdbc.run(reader, "begin");
      List<String> expected = answers(reader);
      Jdbc.run(reader, "rollback");
      FutureTask<Integer> changes =
          new FutureTask<>(() -> {
            try (Connection writer = Jdbc.connect(cluster)) {
              for (int i = 0; i < 11; i++) {
                swap(writer, i % 2 == 0 ? 1_200 : 6);
              }
              Jdbc.run(
                  writer,
                  "update near set id = id + 10000 where id < 6",
                  "update far set id = id + 10000 where id < 6");
            }
            return cluster.splitShard(1);
          });
      Thread.ofVirtual().start(changes);
      do {
        assertThat(answers(reader)).isEqualTo(expected);
      } while (!changes.isDone());
      assertThat(changes.get()).isPositive();

      assertThat(answers(reader)).isEqualTo(expected);
      assertThat(answers(old)).isEqualTo(expected);
      assertThat(Jdbc.rows(old, ids.formatted("far"))).isEqualTo(oldIds);
      assertThat(Jdbc.rows(reader, ids.formatted("far")))
          .isNotEqualTo(oldIds)
          .isEqualTo(Jdbc.rows(reader, ids.formatted("near")));
    }
  }
}
