package io.halcyon.integration.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.TableMove;
import io.halcyon.router.sql.SpreadConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.rpc.state.ColocationUsage;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A table's move survives the loss of the node that leads its colocation group.
@Timeout(600)
class SpreadingFailoverIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @Test
  void theMoveEndsWithAllChanges() throws Exception {
    SqlConfig config =
        SqlConfig.DEFAULT.withSpread(
            new SpreadConfig(
                16 << 10, 1L << 30, 2_000, Duration.ofMillis(200), Duration.ofSeconds(3)));
    try (EmbeddedCluster cluster =
            Halcyon.cluster(3).shards(3).routerSettings(router -> router.withSql(config)).start();
        Connection sql = Jdbc.connect(cluster)) {
      run(sql, "create table t (id int primary key, h text unique) with (placement = auto)");
      // The open transaction keeps the job from ending before the node is lost.
      try (Connection open = Jdbc.connect(cluster)) {
        run(open, "begin isolation level repeatable read", "select count(*) from t where id = 0");
        run(sql, "insert into t select i, md5(i::text) from generate_series(1, 3000) i");
        Eventually.holds(
            "the table is copied",
            PATIENCE,
            () -> !rows(sql, "select 1 from halcyon_jobs where rows_done >= 6000").isEmpty());
        run(sql, "delete from t where id > 2000");
        List<ColocationUsage> groups =
            Eventually.matches(
                "the group's leader",
                PATIENCE,
                () -> ColocationUsage.of(cluster.admin().cluster()),
                found -> !found.isEmpty());
        long leader = groups.getFirst().leader();
        cluster.nodes().stream()
            .filter(node -> node.running().orElseThrow().id().orElseThrow().value() == leader)
            .findFirst()
            .orElseThrow()
            .kill();
      }
      Eventually.holds(
          "the table has spread",
          PATIENCE,
          () ->
              cluster.admin().clusterWithRouters().getTableMovesList().stream()
                  .anyMatch(move -> move.getState() == TableMove.State.COMPLETE));
      assertThat(rows(sql, "select count(*), max(id) from t", " ")).containsExactly("2000 2000");
      assertThat(rows(sql, "select id from t where h in (md5('7'), md5('2007'))"))
          .containsExactly("7");
    }
  }
}
