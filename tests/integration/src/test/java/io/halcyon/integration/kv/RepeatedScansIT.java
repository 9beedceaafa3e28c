package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.integration.PrometheusText;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that repeated scans of a table use the shards' scan cache and return the same results
/// (docs/internals/mvcc-storage.md#scan-cache).
@Tag("release")
class RepeatedScansIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int ROWS = 20_000;

  private static EmbeddedCluster cluster;
  private static SqlClient sql;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(2).spreadTables().readyWithin(PATIENCE).start();
    sql = cluster.client().withTimeout(PATIENCE).sql();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Creates a table in which every `n` is 1.
  private static void ones(String table) throws Exception {
    sql.update("create table " + table + " (id int primary key, n int)");
    sql.update("insert into " + table + " select i, 1 from generate_series(1, " + ROWS + ") i");
    assertThat(ask("select sum(n) from " + table)).isEqualTo("20000");
  }

  /// Repeats a query until most rows are cache hits. All results must be equal.
  private static String ask(String query) throws Exception {
    String first = text(sql.query(query));
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    double before;
    do {
      assertThat(SystemClock.INSTANCE.monotonicNanos()).as("is kept in time").isLessThan(end);
      before = hits();
      assertThat(text(sql.query(query))).isEqualTo(first);
    } while (hits() - before < ROWS / 2.0);
    return first;
  }

  private static double hits() throws Exception {
    return PrometheusText.of(cluster.node(1).config().httpListen())
        .sum("halcyon_storage_scans_hits_total");
  }

  private static String text(List<SqlRow> rows) {
    assertThat(rows).hasSize(1);
    return String.valueOf(rows.getFirst().get(0));
  }

  @Test
  void everyWriteShows() throws Exception {
    ones("written");

    sql.update("update written set n = 11 where id = 7");
    assertThat(ask("select sum(n) from written")).isEqualTo("20010");
    sql.update("delete from written where id in (1, 9000, 20000)");
    assertThat(ask("select sum(n) from written")).isEqualTo("20007");
    sql.update("insert into written values (0, 100), (9000, 100), (20001, 100)");
    assertThat(ask("select sum(n) from written")).isEqualTo("20307");
    assertThat(ask("select sum(id) from written where n = 100")).isEqualTo("29001");
  }

  @Test
  void aTransactionKeepsItsSnapshot() throws Exception {
    ones("seen");
    try (SqlSession earlier = sql.open()) {
      earlier.update("begin isolation level repeatable read");
      assertThat(text(earlier.query("select sum(n) from seen"))).isEqualTo("20000");

      sql.update("update seen set n = 2 where id % 5000 = 0");
      assertThat(ask("select sum(n) from seen")).isEqualTo("20004");

      assertThat(text(earlier.query("select sum(n) from seen"))).isEqualTo("20000");
      assertThat(ask("select sum(n) from seen")).isEqualTo("20004");
    }
  }

  @Test
  void theSameBytesAreReadAnewWhenTheTableChanges() throws Exception {
    ones("altered");
    try (SqlSession session = sql.open()) {
      session.update("begin");
      session.update("alter table altered add m int default 2");
      assertThat(text(session.query("select sum(m) from altered"))).isEqualTo("40000");
      session.update("rollback");
    }

    sql.update("alter table altered add m int default 3");
    assertThat(ask("select sum(m) from altered")).isEqualTo("60000");
    sql.update("alter table altered drop m");
    sql.update("alter table altered add m int default 4");
    assertThat(ask("select sum(m) from altered")).isEqualTo("80000");
  }

  @Test
  void rowsThatMoveToAnotherShardCountOnce() throws Exception {
    ones("moved");

    var add = ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build();
    assertThat(cluster.admin().changeRing(add, PATIENCE).getVnodes()).isPositive();

    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    ClusterState state;
    do {
      assertThat(SystemClock.INSTANCE.monotonicNanos()).as("has moved in time").isLessThan(end);
      state = cluster.admin().cluster().getState();
      assertThat(text(sql.query("select sum(n) from moved"))).isEqualTo("20000");
    } while (state.hasRingChange() || state.hasTokenMove());
    assertThat(ask("select sum(n) from moved")).isEqualTo("20000");
  }
}
