package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Equal databases share the shards about equally, although nothing declares where they are.
@Timeout(600)
@Tag("slow")
class ManyDatabasesTest {
  private static final int SHARDS = 9;
  private static final int DATABASES = 30;

  @Test
  void theBusiestOfNineShardsGetsAtMostOneAndAHalfTimesTheMeanOfThirtyDatabases() throws Exception {
    try (var cluster = TestCluster.ofShards(SHARDS).start();
        Connection admin = cluster.connect()) {
      for (int i = 0; i < DATABASES; i++) {
        run(admin, "CREATE DATABASE d" + i);
        try (Connection sql = connect(cluster, i)) {
          run(
              sql,
              "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)");
        }
      }

      Ring ring = cluster.router().process().view().current().ring();
      Map<Integer, Integer> byShard = new TreeMap<>();
      for (int i = 0; i < DATABASES; i++) {
        try (Connection sql = connect(cluster, i)) {
          Costs.Cost cost =
              cluster
                  .router()
                  .costs("d" + i)
                  .measure(() -> {
                    run(sql, "UPDATE t SET n = n + 1 WHERE id = 1");
                    assertThat(rows(sql, "SELECT id FROM t ORDER BY id LIMIT 20")).hasSize(2);
                  });
          cost.calls().forEach(request -> byShard.merge(shardOf(ring, request), 1, Integer::sum));
        }
      }

      double mean = byShard.values().stream().mapToInt(Integer::intValue).sum() / (double) SHARDS;
      assertThat(byShard).hasSize(SHARDS);
      assertThat((double) Collections.max(byShard.values()))
          .as("%s", byShard)
          .isLessThanOrEqualTo(1.5 * mean);
    }
  }

  private static Connection connect(TestCluster cluster, int database) throws SQLException {
    return DriverManager.getConnection(cluster.router().databaseUrl("d" + database));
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
}
