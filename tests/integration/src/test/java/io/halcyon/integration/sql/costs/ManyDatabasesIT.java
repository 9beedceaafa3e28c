package io.halcyon.integration.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Equal databases share the nodes about equally, although nothing declares where they are.
@Timeout(600)
class ManyDatabasesIT {
  private static final int NODES = 9;
  private static final int DATABASES = 30;

  @Test
  void theBusiestOfNineNodesGetsAtMostOneAndAHalfTimesTheMeanOfThirtyDatabases() throws Exception {
    try (var cluster =
            Halcyon.cluster(NODES).shards(NODES).readyWithin(Duration.ofMinutes(5)).start();
        Connection admin = Jdbc.connect(cluster);
        Costs costs = Costs.of(cluster)) {
      for (int i = 0; i < DATABASES; i++) {
        run(admin, "CREATE DATABASE d" + i);
        try (Connection sql = connect(cluster, i)) {
          run(
              sql,
              "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)");
        }
      }

      Ring ring = RingCodec.parse(ClusterStates.state(cluster).getRing());
      Map<Integer, Integer> byShard = new TreeMap<>();
      for (int i = 0; i < DATABASES; i++) {
        try (Connection sql = connect(cluster, i)) {
          Costs.Cost cost =
              costs.least(() -> {
                run(sql, "UPDATE t SET n = n + 1 WHERE id = 1");
                assertThat(rows(sql, "SELECT id FROM t ORDER BY id LIMIT 20")).hasSize(2);
              });
          cost.calls().forEach(request -> byShard.merge(shardOf(ring, request), 1, Integer::sum));
        }
      }

      Map<Integer, Long> leaders =
          Eventually.matches(
              "the preferred leaders",
              () -> preferredLeaders(cluster),
              found -> found.size() == NODES);
      Map<Long, Integer> byNode = new TreeMap<>();
      byShard.forEach(
          (shard, requests) -> byNode.merge(leaders.get(shard), requests, Integer::sum));
      double mean = byNode.values().stream().mapToInt(Integer::intValue).sum() / (double) NODES;
      assertThat(byNode).hasSize(NODES);
      assertThat((double) Collections.max(byNode.values()))
          .as("%s", byNode)
          .isLessThanOrEqualTo(1.5 * mean);
    }
  }

  private static Connection connect(EmbeddedCluster cluster, int database) throws SQLException {
    return Jdbc.connectToDatabase(cluster.routerPostgresAddress(), "d" + database);
  }

  private static int shardOf(Ring ring, Request request) {
    Key key =
        switch (request) {
          case Request.Read read -> read.spans().getFirst().start();
          case Request.Lock lock -> lock.keys().getFirst();
          case Request.CommitOnePhase commit -> commit.writes().getFirst().key();
          default ->
              throw new AssertionError("not a request of a transaction on one shard: " + request);
        };
    assertThat(StoredKey.colocationGroup(key.bytes()))
        .as("the group of %s", request)
        .isNotNegative();
    return ring.ownerIdOf(StoredKey.token(key.bytes()));
  }

  /// Returns the leader of each data shard that has its preferred one. An election on a busy
  /// machine can put another in its place for a while.
  private static Map<Integer, Long> preferredLeaders(EmbeddedCluster cluster) {
    GetClusterResponse report = cluster.admin().cluster();
    Map<Integer, Long> preferred = new TreeMap<>();
    report
        .getState()
        .getShardsList()
        .forEach(shard -> preferred.put(shard.getId(), shard.getReplicas(0).getNode()));
    preferred.remove(ShardId.SYSTEM.value());
    Map<Integer, Long> leaders = new TreeMap<>();
    for (ReplicaStatus replica : report.getReplicasList()) {
      if (replica.getLeaderNode() == replica.getNode()
          && preferred.getOrDefault(replica.getShard(), 0L) == replica.getNode()) {
        leaders.put(replica.getShard(), replica.getNode());
      }
    }
    return leaders;
  }
}
