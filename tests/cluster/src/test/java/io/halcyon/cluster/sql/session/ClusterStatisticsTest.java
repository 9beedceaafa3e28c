package io.halcyon.cluster.sql.session;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Statements at two routers, as the statistics views of one show them.
@Timeout(300)
@Tag("slow")
class ClusterStatisticsTest {

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static Connection near;

  @BeforeAll
  static void start() throws Exception {
    near = CLUSTER.connect();
  }

  @AfterAll
  static void stop() throws SQLException {
    near.close();
  }

  /// A router that stalls is left out of an answer.
  private static void awaitRows(String sql, String... wanted) throws SQLException {
    Eventually.isEqualTo(sql, () -> rows(near, sql), List.of(wanted));
  }

  private static String statement(String start, String columns) {
    return "select %s from pg_stat_statements where query like '%s%%'".formatted(columns, start);
  }

  @Test
  void countsAreSummedOverRoutersAndAnIndexIsNotUnusedBecauseOneHasLeft() throws Exception {
    String advice = "select indexrelname, kind from halcyon_index_advice order by 1";

    try (TestRouter other = CLUSTER.addRouter();
        Connection far = other.connect()) {
      run(near, "create table parcels (id int primary key, a int, b int)");
      run(near, "create index by_a on parcels (a); create index by_b on parcels (b)");
      run(near, "insert into parcels values (1, 1, 1)");
      run(far, "insert into parcels values (2, 2, 2)");
      CLUSTER.sql().update("insert into parcels values ($1, $2, $3)", 3, 3, 3);
      run(far, "select * from parcels where a = 1");

      awaitRows(statement("insert into parcels", "calls, rows"), "3|3");
      awaitRows("select n_tup_ins from pg_stat_user_tables where relname = 'parcels'", "3");
      awaitRows("select numbackends >= 2 from pg_stat_database where datname = 'halcyon'", "t");
      awaitRows(advice, "by_b|unused");
      awaitRows(statement("insert into parcels", "pg_stat_statements_reset(0, 0, queryid)"));
    }
    awaitRows(advice, "by_a|undetermined", "by_b|undetermined");
  }

  @Test
  void fanOutRetriesAndTheWorkOfShardsAreCounted() throws SQLException {
    run(near, "create table crates (id int primary key, a int)");
    run(near, "insert into crates select i, i from generate_series(1, 6000) i");
    run(near, "select sum(a) from crates");
    for (int id = 1; id <= 20; id++) {
      run(near, "select a from crates where id = " + id);
      run(near, "update crates set a = a + 1 where id = " + id);
    }
    run(near, "create sequence attempts");
    run(near, "do $$ begin if nextval('attempts') < 3 then raise sqlstate '40001'; end if; end $$");

    awaitRows(statement("select sum(a)", "shards, shard_requests > 3"), "3|t");
    // Without a lease, a statement also reads the catalog's version.
    awaitRows(statement("select a from", "calls, shards between 20 and 40"), "20|t");
    awaitRows(statement("update crates", "rows, shards between 20 and 40"), "20|t");
    awaitRows(statement("do", "calls, retries >= 2"), "1|t");
    awaitRows(
        "select seq_tup_read / seq_scan, idx_scan >= 40, n_tup_upd"
            + " from pg_stat_user_tables where relname = 'crates'",
        "6000|t|20");
  }

  @Test
  void batchesAndSuspendedPortalsCountEachExecutionOnce() throws SQLException {
    run(near, "create table boxes (id int primary key)");
    try (Connection connection = CLUSTER.connect();
        PreparedStatement insert = connection.prepareStatement("insert into boxes values (?)");
        PreparedStatement select = connection.prepareStatement("select id from boxes")) {
      connection.setAutoCommit(false);
      for (int id = 0; id < 10; id++) {
        insert.setInt(1, id);
        insert.addBatch();
      }
      insert.executeBatch();
      select.setFetchSize(3);
      try (ResultSet all = select.executeQuery()) {
        while (all.next()) {
          assertThat(all.getInt(1)).isLessThan(10);
        }
      }
      select.executeQuery().close();
      connection.commit();
    }

    awaitRows(statement("insert into boxes", "calls, rows"), "10|10");
    awaitRows(statement("select id from boxes", "calls, rows"), "2|13");
  }

  @Test
  void sessionsOverGrpcKnowTheirConnectionLimit() {
    assertThat(CLUSTER.sql().query("show max_connections").getFirst().getString(0))
        .isEqualTo("1000");
  }
}
