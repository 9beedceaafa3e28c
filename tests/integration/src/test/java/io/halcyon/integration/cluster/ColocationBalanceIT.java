package io.halcyon.integration.cluster;

import static io.halcyon.integration.ClusterStates.state;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.node.sharding.ShardingConfig;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.rpc.state.ColocationUsage;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two large databases whose colocation groups share a virtual node are separated, by a split or by
/// a move, and keep their rows.
@Timeout(600)
class ColocationBalanceIT {
  private static final int ROWS = 1_200;

  /// Over half a MiB after compression, which a bulk load writes as table files.
  private static final String FILL =
      "CREATE TABLE t WITH (placement = colocated) AS SELECT i, (SELECT string_agg(md5(i || '/' || j), '') FROM"
          + " generate_series(1, 30) j) FROM generate_series(1, "
          + ROWS
          + ") i";

  private record Database(String name, int group) {}

  @Test
  void aSplitForSizeSeparatesThem() throws Exception {
    var small = new ShardingConfig(1 << 20, 1_000_000, Duration.ofSeconds(1), Duration.ZERO);
    try (var cluster =
        Halcyon.cluster(1).shards(1).nodeSettings(node -> node.withSharding(small)).start()) {
      assertSeparated(
          cluster, "split s1, creating s2 with colocation group", "on disk; the limit is 1 MiB");
    }
  }

  @Test
  void aMoveForSizeSeparatesThem() throws Exception {
    var noSplits = new ShardingConfig(4 << 20, 1_000_000, Duration.ZERO, Duration.ZERO);
    var soon = new PlacementConfig(Duration.ZERO, 2, true, Duration.ofSeconds(1), 0, 0);
    try (var cluster =
        Halcyon.cluster(1)
            .shards(2)
            .nodeSettings(node -> node.withSharding(noSplits).withPlacement(soon))
            .start()) {
      assertSeparated(
          cluster, "move colocation group", "MiB in colocation groups; the shards' mean is");
    }
  }

  private static void assertSeparated(EmbeddedCluster cluster, String... said) throws Exception {
    int vnodes = state(cluster).getRing().getTokensCount();
    List<Database> pair = twoInOneVnode(cluster);
    for (Database database : pair) {
      try (Connection sql = connect(cluster, database.name())) {
        run(sql, FILL);
      }
    }

    ClusterStates.await(
        cluster,
        state ->
            shardOf(state, pair.getFirst()) != shardOf(state, pair.getLast())
                && !state.hasSplit()
                && !state.hasRingChange());

    assertThat(state(cluster).getRing().getTokensCount()).isEqualTo(vnodes + 1);
    for (Database database : pair) {
      try (Connection sql = connect(cluster, database.name())) {
        run(sql, "INSERT INTO t VALUES (0, '')");
        assertThat(rows(sql, "SELECT count(*) FROM t")).containsExactly(String.valueOf(ROWS + 1));
        assertThat(rows(sql, "SELECT pg_table_size('t') BETWEEN 500000 AND 1500000"))
            .containsExactly("t");
      }
    }
    Eventually.holds(
        "the purge",
        () -> !Lists.any(cluster.admin().cluster().getReplicasList(), ReplicaStatus::getPurging));
    Eventually.isEqualTo(
        "each group at its owner",
        () ->
            ColocationUsage.of(cluster.admin().cluster()).stream()
                .filter(group -> group.bytes() > 500_000)
                .map(ColocationUsage::shard)
                .sorted()
                .toList(),
        List.of(1, 2));
    assertThat(
            Run.halcyon(
                    List.of("admin", "shard", "decisions", "--router=" + cluster.routerAddress()))
                .out())
        .contains(said);
    Eventually.matches(
        "the console",
        () -> console(cluster),
        page -> page.contains(said[0]) && page.contains("\"colocationGroups\":[{\"group\":"));
  }

  private static List<Database> twoInOneVnode(EmbeddedCluster cluster) throws SQLException {
    Ring ring = RingCodec.parse(state(cluster).getRing());
    Map<Integer, Database> byVnode = new HashMap<>();
    try (Connection sql = Jdbc.connect(cluster)) {
      for (int i = 0; ; i++) {
        run(sql, "CREATE DATABASE d" + i);
        Database database = new Database("d" + i, groupOf(cluster, "d" + i));
        Database other =
            byVnode.put(ring.entryOf(ColocationGroups.token(database.group())), database);
        if (other != null && other.group() != database.group()) {
          return List.of(other, database);
        }
      }
    }
  }

  private static int groupOf(EmbeddedCluster cluster, String database) throws SQLException {
    try (Connection sql = connect(cluster, database)) {
      run(sql, "CREATE TABLE empty ()");
      return Integer.parseInt(
          rows(
                  sql,
                  "SELECT colocation_group FROM halcyon_table_placement WHERE tablename = 'empty'")
              .getFirst());
    }
  }

  private static int shardOf(ClusterState state, Database database) {
    return RingCodec.parse(state.getRing()).ownerIdOf(ColocationGroups.token(database.group()));
  }

  private static Connection connect(EmbeddedCluster cluster, String database) throws SQLException {
    return Jdbc.connectToDatabase(cluster.routerPostgresAddress(), database);
  }

  private static String console(EmbeddedCluster cluster) throws IOException {
    try (var page =
        URI.create("http://" + cluster.routerHttpAddress() + "/cluster.json")
            .toURL()
            .openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
