package io.halcyon.integration.sql.costs;

import static io.halcyon.integration.ClusterStates.state;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.sharding.ShardingConfig;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/// What does and does not split the only shard of a new cluster.
@Timeout(600)
class SmallClusterIT {
  private static final int ROWS = 8_000;

  /// The rate at which a shard splits on a saturated machine. The router's own work stays far
  /// below.
  private static final int SPLIT_RATE = 100;

  /// The window of a load sample in seconds, times the rows that count as one request.
  private static final int ROWS_PER_RATE = 30 * 100;

  private static final ShardingConfig EAGER =
      new ShardingConfig(1L << 30, 10 * SPLIT_RATE, Duration.ofMillis(1), Duration.ofMillis(1));

  @TempDir Path directory;

  /// One test, because each step needs the load that the one before leaves.
  @Test
  void onlyClientsCountAsLoadAndAnAddedNodeAddsNoShard() throws Exception {
    try (var cluster =
            Halcyon.cluster(3)
                .shards(0)
                .spreadTables()
                .nodeSettings(node -> node.withSharding(EAGER))
                .readyWithin(Duration.ofMinutes(5))
                .start();
        Connection sql = Jdbc.connect(cluster)) {
      bulkWorkIsNoLoad(cluster, sql);
      anAddedNodeLeavesOneShard(cluster, sql);
      scansAreLoad(cluster);
      anAddedShardSpreadsAndItsPurgeIsNoLoad(cluster);
    }
  }

  private void bulkWorkIsNoLoad(EmbeddedCluster cluster, Connection sql) throws Exception {
    run(
        sql,
        "create table t as select g id, g k from generate_series(1, %d) g".formatted(ROWS),
        "alter table t add primary key (id)",
        "create index on t (k)",
        "alter table t add check (k >= 0)",
        "create table copied as table t",
        "analyze");
    halcyon(cluster, "backup", "create", "--to=" + directory.resolve("backup"));
    run(sql, "drop table copied");
    halcyon(cluster, "restore", "--from=" + directory.resolve("backup"), "--table=copied");
    String more =
        IntStream.rangeClosed(ROWS + 1, 2 * ROWS)
            .mapToObj(id -> id + "\t0\n")
            .collect(Collectors.joining());
    sql.unwrap(PGConnection.class).getCopyAPI().copyIn("copy t from stdin", new StringReader(more));
    assertThat(ROWS_PER_RATE * most(cluster, 1, ReplicaLoad::getRowRate))
        .as("rows of scans")
        .isLessThan(ROWS);

    run(sql, "delete from t where id > " + ROWS);
    assertThat(most(cluster, 1, ReplicaLoad::getRate)).isLessThan(SPLIT_RATE);
    assertThat(halcyon(cluster, "admin", "shard", "decisions")).doesNotContain("requests/s");
  }

  private static void anAddedNodeLeavesOneShard(EmbeddedCluster cluster, Connection sql)
      throws Exception {
    cluster.addNode();
    Eventually.holds(
        "the new node has a replica",
        () ->
            isSettled(state(cluster))
                && Lists.any(state(cluster).getShardsList(), SmallClusterIT::isOnNewNode));

    String page = "select id from t where id > 100 order by id limit 20";
    assertThat(TableRequests.of(cluster, () -> assertThat(rows(sql, page)).hasSize(20))).hasSize(1);
    String[] transfer = {
      "begin",
      "update t set k = k - 1 where id = 5000",
      "update t set k = k + 1 where id = 6000",
      "commit"
    };
    assertThat(TableRequests.of(cluster, () -> run(sql, transfer)))
        .filteredOn(request -> !(request instanceof Request.Read))
        .singleElement()
        .isInstanceOf(Request.CommitOnePhase.class);
  }

  private static void scansAreLoad(EmbeddedCluster cluster) {
    Eventually.holds(
        "a split for load is considered",
        () -> {
          for (int i = 0; i < 20; i++) {
            cluster.client().sql().query("select sum(k) from t where id % 7 > 0");
          }
          return Lists.any(
              cluster.admin().cluster().getHeldBackList(), each -> each.getCause() == Cause.LOAD);
        });
    assertThat(most(cluster, 1, ReplicaLoad::getRowRate)).isGreaterThan(SPLIT_RATE / 2.0);
    assertThat(most(cluster, 1, ReplicaLoad::getFanOutRate))
        .isLessThan(most(cluster, 1, ReplicaLoad::getRowRate));
    assertThat(state(cluster).getShardsList()).hasSize(2);
    assertThat(state(cluster).getSharding().getDecisionsList()).isEmpty();
  }

  private static void anAddedShardSpreadsAndItsPurgeIsNoLoad(EmbeddedCluster cluster) {
    assertThat(halcyon(cluster, "admin", "shard", "add")).contains("s2 added");
    Eventually.holds(
        "a half is on the new node, and both are purged",
        () ->
            isSettled(state(cluster))
                && state(cluster).getShardsList().stream()
                    .skip(1)
                    .anyMatch(SmallClusterIT::isOnNewNode)
                && !Lists.any(
                    cluster.admin().cluster().getReplicasList(), ReplicaStatus::getPurging));

    assertThat(state(cluster).getLastTokenMove()).isZero();
    assertThat(state(cluster).getSharding().getShardsMin()).isEqualTo(2);
    assertThat(most(cluster, 2, ReplicaLoad::getRate)).isLessThan(SPLIT_RATE / 2.0);
  }

  private static boolean isSettled(ClusterState state) {
    return !Lists.any(state.getShardsList(), ShardRecord::hasMove);
  }

  private static boolean isOnNewNode(ShardRecord shard) {
    return Lists.any(shard.getReplicasList(), replica -> replica.getNode() == 4);
  }

  private static double most(
      EmbeddedCluster cluster, int shard, ToDoubleFunction<ReplicaLoad> figure) {
    return cluster.admin().cluster().getReplicasList().stream()
        .filter(replica -> replica.getShard() == shard)
        .map(ReplicaStatus::getLoad)
        .mapToDouble(figure)
        .max()
        .orElseThrow();
  }

  private static String halcyon(EmbeddedCluster cluster, String... words) {
    List<String> line =
        Stream.concat(Stream.of(words), Stream.of("--router=" + cluster.routerAddress())).toList();
    Run run = Run.halcyon(line);
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }
}
