package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.integration.PrometheusText;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Bounded-staleness reads of SQL, on three nodes in three regions and a router in the last.
@Timeout(300)
class StaleReadsIT {
  private static final int NEAR = 3;
  private static final int SHARDS = 2;
  private static final SqlOptions STALE = SqlOptions.DEFAULT.with("halcyon.max_staleness", "4s");
  private static final Map<String, Long> QUERIES =
      Map.of(
          "SELECT n FROM items WHERE id = 7", 7L,
          "SELECT n FROM items WHERE code = 'c9'", 9L,
          "SELECT id FROM items ORDER BY id DESC LIMIT 3", 2_000L,
          "SELECT sum(n) FROM items WHERE n % 2 = 0", 1_001_000L);

  private static EmbeddedCluster cluster;
  private static SqlClient fresh;
  private static SqlClient stale;

  @BeforeAll
  static void start() throws IOException {
    AtomicInteger region = new AtomicInteger();
    cluster =
        Halcyon.cluster(3)
            .shards(SHARDS)
            .spreadTables()
            .nodeSettings(node -> node.withLabels(Map.of("region", "r" + region.incrementAndGet())))
            .routerSettings(router -> router.withLabels(Map.of("region", "r" + NEAR)))
            .readyWithin(Duration.ofMinutes(2))
            .start();
    fresh = cluster.client().sql();
    stale = fresh.with(STALE);
    fresh.update(
        """
        CREATE TABLE items (id int PRIMARY KEY, code text UNIQUE, n int);
        INSERT INTO items SELECT i, 'c' || i, i FROM generate_series(1, 2000) i;
        CREATE TABLE counter (id int PRIMARY KEY, n int);
        INSERT INTO counter VALUES (1, 0);
        CREATE ROLE guest;
        GRANT SELECT ON counter TO guest
        """);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static long one(List<SqlRow> rows) {
    return rows.getFirst().getLong(0);
  }

  private static double followerReads(int node) {
    return PrometheusText.parse(
            Pages.get(cluster.node(node).config().httpListen(), "/metrics").body())
        .sum("halcyon_replica_reads_follower_total");
  }

  private static long id(int node) {
    return cluster.node(node).running().orElseThrow().id().orElseThrow().value();
  }

  /// Returns whether the near node leads no data shard, and else moves a leader away.
  private static boolean leadersAreFar() {
    for (int shard = 1; shard <= SHARDS; shard++) {
      if (Objects.requireNonNull(cluster.router().view().current().route(shard)).leader()
          == id(NEAR)) {
        try {
          var _ =
              cluster
                  .admin()
                  .transfer(
                      TransferLeaderRequest.newBuilder()
                          .setShard(shard)
                          .setTargetNode(id(1))
                          .build(),
                      Duration.ofSeconds(20));
        } catch (HalcyonException _) {
          // An election came in between; the caller asks again.
        }
        return false;
      }
    }
    return true;
  }

  /// Waits until the near follower serves every request of some work, and so many fragments.
  private static void servedNearby(String what, int fragments, Runnable work) {
    Eventually.holds(
        what,
        () -> {
          AtomicInteger sent = new AtomicInteger();
          double before = followerReads(NEAR);
          cluster
              .router()
              .observe(_ -> {
                sent.incrementAndGet();
                return _ -> {};
              });
          work.run();
          cluster.router().observe(RequestObserver.NONE);
          return leadersAreFar()
              && sent.get() > 0
              && followerReads(NEAR) - before == sent.get() + fragments;
        });
  }

  @Test
  void theNearFollowerServesEveryKindOfRead() {
    try (SqlSession session = stale.open()) {
      QUERIES.forEach((query, value) ->
          servedNearby(
              query,
              query.contains("sum") ? SHARDS : 0,
              () -> assertThat(one(session.query(query))).isEqualTo(value)));
    }
  }

  @Test
  void aReadOnlyTransactionIsServedNearbyAndCannotBeginToWrite() {
    try (SqlSession session = fresh.open()) {
      servedNearby(
          "a transaction",
          SHARDS,
          () -> {
            session.update("BEGIN READ ONLY; SET LOCAL halcyon.max_staleness = '4s'");
            QUERIES.forEach(
                (query, value) -> assertThat(one(session.query(query))).isEqualTo(value));
            session.update("COMMIT");
          });
      session.update("BEGIN READ ONLY; SET LOCAL halcyon.max_staleness = '4s'");
      session.query("SELECT n FROM counter");
      assertThatThrownBy(() -> session.update("SET TRANSACTION READ WRITE"))
          .hasMessageContaining("must be set before any query");
    }
  }

  @Test
  void transactionsThatMayWriteReadCurrentData() {
    try (SqlSession session = stale.open()) {
      Eventually.holds(
          "a query misses the last write",
          () -> {
            long next = one(fresh.query("SELECT n FROM counter")) + 1;
            assertThat(
                    one(
                        session.query(
                            "UPDATE counter SET n = (SELECT max(n) + 1 FROM counter) RETURNING n")))
                .isEqualTo(next);
            assertThat(one(session.query("SELECT n FROM counter FOR UPDATE"))).isEqualTo(next);
            for (String begin :
                List.of(
                    "BEGIN",
                    "BEGIN READ ONLY ISOLATION LEVEL READ COMMITTED",
                    "BEGIN READ ONLY; SELECT 1; SET TRANSACTION READ WRITE")) {
              session.update(begin);
              assertThat(one(session.query("SELECT n FROM counter"))).as(begin).isEqualTo(next);
              session.update("COMMIT");
            }
            return one(session.query("SELECT n FROM counter")) < next;
          });
    }
  }

  @Test
  void theBoundHoldsWhenTheNearReplicaLags() {
    cluster
        .network()
        .partition(List.of(cluster.node(NEAR)), List.of(cluster.node(1), cluster.node(2)));
    try {
      long written = one(fresh.query("UPDATE counter SET n = n + 1 RETURNING n"));
      long due = SystemClock.INSTANCE.monotonicNanos() + Duration.ofSeconds(4).toNanos();
      Eventually.holds(
          "the write is seen",
          () -> {
            boolean mayMiss = SystemClock.INSTANCE.monotonicNanos() - due < 0;
            boolean seen = one(stale.query("SELECT sum(n) FROM counter")) == written;
            assertThat(seen || mayMiss).isTrue();
            return seen;
          });
    } finally {
      cluster.network().heal();
      cluster.awaitReady(Duration.ofMinutes(2));
    }
  }

  @Test
  void privilegesAndSchemaAreNeverStale() {
    try (SqlSession session = stale.open()) {
      session.update("SET ROLE guest");
      String query = "SELECT n FROM counter WHERE id = 1";
      servedNearby(query, 0, () -> session.query(query));

      fresh.update("REVOKE SELECT ON counter FROM guest; CREATE TABLE late AS SELECT 5 AS n");

      assertThatThrownBy(() -> session.query(query)).hasMessageContaining("permission denied");
      assertThat(one(stale.query("SELECT n FROM late"))).isEqualTo(5);
    }
  }

  @Test
  void aStalenessBoundMustBeADuration() {
    assertThat(stale.query("SHOW halcyon.max_staleness").getFirst().getString(0)).isEqualTo("4s");
    for (String bound : List.of("soon", "-1s", "2d")) {
      assertThatThrownBy(() -> fresh.update("SET halcyon.max_staleness = '" + bound + "'"))
          .hasMessageContaining("invalid value for parameter");
    }
  }
}
