package io.halcyon.integration.sql.ddl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// Stores link the files of index builds and table rewrites, and copy none of their records.
class IndexIngestionIT {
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

  @Test
  void noRecordIsCopiedOnOneShardAcrossSplitsOrOnThree() throws Exception {
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).spreadTables().start();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertLinks(cluster, TABLE);
      assertLinks(cluster, "alter table t add primary key (id)");
      assertLinks(cluster, "create index by_s on t (s)");

      Future<?> splits =
          threads.submit(() -> List.of(cluster.splitShard(1), cluster.splitShard(1)));
      do {
        assertLinks(cluster, "reindex index by_s");
      } while (!splits.isDone());
      splits.get();
      run(cluster, CHECK + "; drop index by_s");

      for (String statement :
          List.of(
              "alter table t drop constraint t_pkey, add primary key (v)",
              "create index concurrently on t (upper(s)) where id % 4 > 0",
              "create index on t using gin ((array[id, v, -id, -v, id + v, id - v, id * 2, v * 2]))")) {
        assertLinks(cluster, statement);
      }
      run(
          cluster,
          "create table p (like t) partition by list (id); create table p1 partition of p default;"
              + " insert into p1 select * from t");
      assertLinks(cluster, "create index on p (s)");

      AtomicBoolean over = new AtomicBoolean();
      Future<?> writer = threads.submit(() -> write(cluster, over));
      try {
        assertLinks(cluster, "alter table t add unique (s)");
      } finally {
        over.set(true);
      }
      writer.get();
      run(cluster, CHECK);
    }
  }

  private static boolean write(EmbeddedCluster cluster, AtomicBoolean over) throws SQLException {
    try (Connection connection = Jdbc.connect(cluster);
        Statement statement = connection.createStatement()) {
      for (int v = 1; !over.get(); v = v % 10_000 + 1) {
        statement.execute("update t set s = reverse(s) where v = " + v);
      }
    }
    return true;
  }

  private static void assertLinks(EmbeddedCluster cluster, String sql)
      throws IOException, SQLException {
    String files = "halcyon_replica_ingested_bytes_count";
    double before = sum(cluster, files);

    run(cluster, sql);

    assertThat(sum(cluster, files)).as(sql).isGreaterThan(before);
    assertThat(sum(cluster, "halcyon_storage_ingest_copied")).as(sql).isZero();
  }

  private static double sum(EmbeddedCluster cluster, String metric) throws IOException {
    URI metrics =
        URI.create("http://" + cluster.nodes().getFirst().config().httpListen() + "/metrics");
    try (var page = metrics.toURL().openStream()) {
      List<String> lines =
          new String(page.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> line.startsWith(metric + "{"))
              .toList();
      assertThat(lines).as(metric).isNotEmpty();
      return lines.stream()
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private static void run(EmbeddedCluster cluster, String sql) throws SQLException {
    try (Connection connection = Jdbc.connect(cluster)) {
      Jdbc.run(connection, sql);
    }
  }
}
