package io.halcyon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/// The test cluster keeps its promises to other tests.
@Timeout(120)
class TestClusterTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTable() {
    try (DirectSession session = CLUSTER.directSession()) {
      session.ok("CREATE TABLE t (id int PRIMARY KEY, n int)");
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok("DELETE FROM t; INSERT INTO t SELECT i, 0 FROM generate_series(1, 30) i");
  }

  @AfterEach
  void disconnect() throws SQLException {
    CLUSTER.clock().resume();
    first.close();
    second.close();
  }

  @Test
  void heldRequestsArriveInTheOrderOfTheirDelivery() throws Exception {
    try (Gate gate = CLUSTER.network().holdRequests(ShardCall.of(Request.CommitOnePhase.class))) {
      CompletableFuture<String> earlier = first.start("INSERT INTO t VALUES (100, 1)");
      Message held = gate.next();
      CompletableFuture<String> later = second.start("INSERT INTO t VALUES (101, 2)");
      gate.next().deliver();
      assertThat(later.get()).isEqualTo("1");
      assertThat(second.run("SELECT n FROM t WHERE id = 101")).isEqualTo("2");
      assertThat(earlier).isNotDone();
      held.deliver();
      assertThat(earlier.get()).isEqualTo("1");
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aCommitThatLosesAMessageTakesEffectOnce(boolean served, boolean failsOver) throws Exception {
    Predicate<ShardCall> commits = ShardCall.of(Request.Commit.class);
    Network network = CLUSTER.network();
    CompletableFuture<String> update;
    try (Gate gate = served ? network.holdResponses(commits) : network.holdRequests(commits)) {
      update = first.start("UPDATE t SET n = n + 1");
      Message message = gate.next();
      if (failsOver) {
        CLUSTER.failOver(message.call().shard());
      }
      assertThat(update).isNotDone();
      message.drop();
    }
    assertThat(update.get()).isEqualTo("30");
    assertThat(second.run("SELECT min(n), max(n) FROM t")).isEqualTo("1|1");
  }

  @Test
  void aMovedLeaderKeepsItsLocks() {
    first.ok("BEGIN; SELECT FROM t FOR UPDATE");
    for (int shard = 1; shard <= CLUSTER.shards(); shard++) {
      int before = CLUSTER.leader(shard);
      CLUSTER.moveLeader(shard);
      assertThat(CLUSTER.leader(shard)).isNotEqualTo(before);
    }
    assertThat(second.run("SELECT id FROM t FOR UPDATE SKIP LOCKED")).isEmpty();
    first.ok("COMMIT");
  }

  @Test
  void aTimeoutPassesOnlyWithTheClock() throws Exception {
    first.ok("BEGIN; UPDATE t SET n = 1 WHERE id = 1");
    try (DirectSession waiter = CLUSTER.directSession()) {
      waiter.ok("SET lock_timeout = '5s'");
      CLUSTER.clock().pause();
      CompletableFuture<String> waiting =
          CompletableFuture.supplyAsync(
              () -> waiter.run("UPDATE t SET n = 2 WHERE id = 1"), Thread::startVirtualThread);
      CLUSTER.router().awaitBlocked(waiter.processId());
      CLUSTER.clock().advance(Duration.ofSeconds(2));
      assertThat(waiting).isNotDone();
      // The session's thread renews its wait, and `advance` does not wait for that thread.
      Eventually.holds(
          "the timeout",
          () -> {
            CLUSTER.clock().advance(Duration.ofSeconds(1));
            return waiting.isDone();
          });
      assertThat(waiting.get()).isEqualTo("!55P03");
    }
    first.ok("COMMIT");
  }

  @Test
  void aDirectSessionOnItsOwnThreadNamesItsBlocker() throws Exception {
    first.ok("BEGIN; UPDATE t SET n = 1 WHERE id = 1");
    CompletableFuture<String> waiting =
        CompletableFuture.supplyAsync(
            () -> {
              try (DirectSession waiter = CLUSTER.directSession()) {
                return waiter.run("UPDATE t SET n = 2 WHERE id = 1");
              }
            },
            Thread::startVirtualThread);
    CLUSTER.router().awaitBlocked(waiting);
    assertThat(
            first.run(
                "SELECT count(*) FROM pg_stat_activity WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))"))
        .isEqualTo("1");
    first.ok("COMMIT");
    assertThat(waiting.get()).isEqualTo("1");
  }

  @Test
  void aLockWaitShowsWithoutTimePassing() throws Exception {
    CLUSTER.router().awaitCatalogLease("halcyon");
    CLUSTER.clock().pause();
    Predicate<ShardCall> locks = ShardCall.of(Request.Lock.class);
    first.ok("BEGIN; UPDATE t SET n = 1 WHERE id = 1");
    CompletableFuture<String> waiting;
    try (Gate gate = CLUSTER.network().holdRequests(locks)) {
      waiting = second.start("BEGIN; SELECT n FROM t WHERE id = 1 FOR UPDATE");
      gate.next().deliver();
    }
    CLUSTER.settle();
    assertThat(CLUSTER.network().unanswered()).filteredOn(locks).hasSize(1);
    first.ok("COMMIT");
    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
  }

  @Test
  void theFirstMeasurementAfterDdlIsExact() throws Exception {
    for (int round = 0; round < 3; round++) {
      first.ok("COMMENT ON TABLE t IS 'round " + round + "'");
      first.ok("UPDATE t SET n = n + 1");
      Costs.Cost cost = CLUSTER.costs().measure(() -> first.ok("SELECT n FROM t WHERE id = 7"));
      assertThat(cost.requests()).isOne();
      assertThat(cost.rows()).isOne();
    }
  }

  @Test
  void aScanReachesEveryShard() throws Exception {
    List<ShardCall> calls =
        CLUSTER
            .network()
            .record(() -> assertThat(first.run("SELECT count(*) FROM t")).isEqualTo("30"));
    assertThat(calls.stream().filter(ShardCall::isOfSession).map(ShardCall::shard))
        .contains(1, 2, 3);
  }

  @Test
  void routersShareLocksAndNotifications() throws Exception {
    try (TestRouter other = CLUSTER.addRouter();
        JdbcSession remote = other.session();
        Connection listener = other.connect()) {
      Jdbc.run(listener, "LISTEN news");
      first.ok("BEGIN; UPDATE t SET n = 5 WHERE id = 1; NOTIFY news");
      CompletableFuture<String> waiting =
          remote.startWaiting("UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n");
      first.ok("COMMIT");
      assertThat(waiting.get()).isEqualTo("6");
      assertThat(listener.unwrap(PGConnection.class).getNotifications(0)).hasSize(1);
    }
  }

  @Test
  void schemaChangesRunTheirJobs() {
    first.ok("CREATE TABLE big AS SELECT i, repeat('x', 200) s FROM generate_series(1, 3000) i");
    first.ok("CREATE INDEX CONCURRENTLY ON big (i)");
    first.ok("ALTER TABLE big ALTER i TYPE bigint");
    assertThat(second.run("SELECT i FROM big WHERE i = 77")).isEqualTo("77");
    assertThat(second.run("SELECT s FROM big")).hasSize(3000 * 201 - 1);
  }

  @Test
  void aTerminatedSessionLearnsWhy() {
    String pid = first.run("SELECT pg_backend_pid()");
    assertThat(second.run("SELECT pg_terminate_backend(" + pid + ", 60000)")).isEqualTo("t");
    assertThat(first.run("SELECT 1")).isEqualTo("!57P01");
  }

  @Test
  void allKindsOfSessionSeeTheSameRows() {
    try (DirectSession direct = CLUSTER.directSession()) {
      assertThat(direct.run("UPDATE t SET n = NULL WHERE id < 3")).isEqualTo("2");
      String query = "SELECT id, n, id = 1 FROM t WHERE id < 3 ORDER BY id";
      assertThat(direct.run(query)).isEqualTo(first.run(query)).isEqualTo("1|null|t 2|null|f");
      assertThat(CLUSTER.sql().query(query)).hasSize(2);
      assertThat(direct.run("SELECT 1 / 0")).isEqualTo("!22012");
    }
  }

  @Test
  void maintenanceWaitsForTheTest() throws Exception {
    try (TestCluster own = TestCluster.ofShards(1).start();
        DirectSession session = own.directSession()) {
      String analyzed = "SELECT count(*) FROM pg_stats WHERE tablename = 'u'";
      session.ok("CREATE TABLE u (id int PRIMARY KEY)");
      session.ok("INSERT INTO u SELECT generate_series(1, 500)");
      own.clock().jump(Duration.ofMinutes(2));
      own.router().awaitCatalogLease("halcyon");
      assertThat(session.run(analyzed)).isEqualTo("0");
      var _ = own.startBackgroundWork();
      Eventually.isEqualTo("the statistics", () -> session.run(analyzed), "1");
    }
  }
}
