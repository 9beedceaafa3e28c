package io.halcyon.integration.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.DecommissionNodeRequest;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Planned changes of a shard's leader abort no transaction.
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class PlannedChangesIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static EmbeddedCluster cluster;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(3).shards(3).spreadTables().readyWithin(Duration.ofMinutes(5)).start();
    url = Jdbc.url(cluster);
    cluster
        .client()
        .sql()
        .update(
            """
            CREATE TABLE stock (id int PRIMARY KEY, n int);
            CREATE TABLE counter (id int PRIMARY KEY, n int);
            CREATE TABLE closed (id int PRIMARY KEY);
            INSERT INTO stock SELECT i, 0 FROM generate_series(0, 99) i;
            INSERT INTO counter SELECT i, 0 FROM generate_series(0, 7) i
            """);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void locksOfEveryModeOutlastTwoTransfers() throws Exception {
    List<JdbcSession> holders = new ArrayList<>();
    for (String isolation : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
      for (String locking :
          List.of(
              "SELECT FROM stock WHERE id = %d FOR KEY SHARE",
              "SELECT FROM stock WHERE id = %d FOR SHARE",
              "UPDATE stock SET n = -1 WHERE id = %d",
              "SELECT FROM stock WHERE id = %d FOR UPDATE")) {
        JdbcSession session = new JdbcSession(url);
        session.ok("BEGIN ISOLATION LEVEL " + isolation + "; " + locking.formatted(holders.size()));
        holders.add(session);
      }
    }

    transferAllLeaders();
    transferAllLeaders();

    assertThat(lockable("id < 12", "UPDATE")).isEqualTo("0");
    assertThat(lockable("id < 12", "NO KEY UPDATE")).isEqualTo("3");
    assertThat(lockable("id < 12", "SHARE")).isEqualTo("6");
    assertThat(lockable("id < 12", "KEY SHARE")).isEqualTo("9");
    for (JdbcSession session : holders) {
      try (session) {
        session.ok("COMMIT");
      }
    }
  }

  @Test
  void savepointsAndTableLocksOutlastATransfer() throws Exception {
    try (JdbcSession holder = new JdbcSession(url);
        JdbcSession other = new JdbcSession(url)) {
      holder.ok("BEGIN; LOCK TABLE closed; SELECT FROM stock WHERE id = 20 FOR SHARE");
      holder.ok("SAVEPOINT s; SELECT FROM stock WHERE id IN (20, 21) FOR UPDATE");

      transferAllLeaders();

      assertThat(other.run("SET lock_timeout = 200; BEGIN; LOCK TABLE closed")).isEqualTo("!55P03");
      assertThat(lockable("id IN (20, 21)", "SHARE")).isEqualTo("0");
      holder.ok("ROLLBACK TO s");
      assertThat(lockable("id IN (20, 21)", "UPDATE")).isEqualTo("1");
      assertThat(lockable("id IN (20, 21)", "SHARE")).isEqualTo("2");
      holder.ok("COMMIT");
    }
  }

  @Test
  void aRollingRestartUnderLoadAbortsNothing() throws Exception {
    abortsNothing(() -> {
      for (EmbeddedNode node : cluster.nodes()) {
        node.stop();
        node.start();
        cluster.awaitReady(PATIENCE);
      }
    });
  }

  @Test
  void locksMoveWithTheirTokens() throws Exception {
    try (JdbcSession holder = new JdbcSession(url);
        JdbcSession other = new JdbcSession(url)) {
      holder.ok("BEGIN; UPDATE stock SET n = 7 WHERE id >= 50");
      var add = ChangeRingRequest.newBuilder();
      add.getAddShardBuilder();
      assertThat(cluster.admin().changeRing(add.build(), PATIENCE).getVnodes()).isPositive();
      Eventually.holds(
          "the ring to change",
          PATIENCE,
          () -> !cluster.admin().cluster().getState().hasRingChange());

      assertThat(lockable("id >= 50", "UPDATE")).isEqualTo("0");
      holder.ok("COMMIT");
      assertThat(other.run("SELECT sum(n) FROM stock WHERE id >= 50")).isEqualTo("350");
    }
  }

  /// Last, because the cluster loses a node.
  @Test
  @Order(Integer.MAX_VALUE)
  void drainingAndDecommissioningUnderLoadAbortNothing() throws Exception {
    long node = leaders().getFirst().getNode();
    abortsNothing(() -> {
      var _ = cluster.admin().drain(DrainNodeRequest.newBuilder().setNode(node).build(), PATIENCE);
      Eventually.holds(
          "the node to drain",
          PATIENCE,
          () -> leaders().stream().noneMatch(leader -> leader.getNode() == node));
      cluster.addNode();
      cluster.awaitReady(PATIENCE);
      long leaving = leaders().getFirst().getNode();
      var _ =
          cluster.admin().undrain(UndrainNodeRequest.newBuilder().setNode(node).build(), PATIENCE);
      var _ =
          cluster
              .admin()
              .decommission(
                  DecommissionNodeRequest.newBuilder().setNode(leaving).build(), PATIENCE);
      Eventually.holds(
          "the replicas to leave",
          PATIENCE,
          () ->
              cluster.admin().cluster().getState().getShardsList().stream()
                  .flatMap(shard -> shard.getReplicasList().stream())
                  .noneMatch(replica -> replica.getNode() == leaving));
    });
  }

  private interface Operation {
    void run() throws Exception;
  }

  /// Runs an operation while one transaction holds locks throughout and others wait for each other.
  private static void abortsNothing(Operation operation) throws Exception {
    var done = new AtomicBoolean();
    try (JdbcSession holder = new JdbcSession(url);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      holder.ok("UPDATE counter SET n = 0");
      holder.ok("BEGIN; UPDATE stock SET n = n + 1 WHERE id >= 50");
      List<Future<Integer>> workers =
          IntStream.range(0, 4).mapToObj(_ -> threads.submit(() -> increment(done))).toList();
      try {
        operation.run();
      } finally {
        done.set(true);
      }
      int commits = 0;
      for (Future<Integer> worker : workers) {
        commits += worker.get();
      }
      assertThat(lockable("id >= 50", "UPDATE")).isEqualTo("0");
      holder.ok("COMMIT");
      assertThat(commits).isPositive();
      assertThat(holder.run("SELECT sum(n) FROM counter")).isEqualTo(String.valueOf(2 * commits));
    }
  }

  private static int increment(AtomicBoolean done) throws Exception {
    int commits = 0;
    try (JdbcSession session = new JdbcSession(url)) {
      do {
        session.ok("BEGIN ISOLATION LEVEL READ COMMITTED");
        session.ok("UPDATE counter SET n = n + 1 WHERE id = " + commits % 3);
        session.ok("UPDATE counter SET n = n + 1 WHERE id = " + (3 + commits % 5));
        session.ok("COMMIT");
        commits++;
      } while (!done.get());
    }
    return commits;
  }

  /// Counts the rows that can be locked at once, and has released them when it returns.
  private static String lockable(String predicate, String mode) throws Exception {
    try (JdbcSession session = new JdbcSession(url)) {
      session.ok("BEGIN; SAVEPOINT probe");
      String count =
          session.run(
              "SELECT count(*) FROM (SELECT id FROM stock WHERE %s FOR %s SKIP LOCKED) free"
                  .formatted(predicate, mode));
      session.ok("ROLLBACK TO probe; ROLLBACK");
      return count;
    }
  }

  private static List<ReplicaStatus> leaders() {
    return cluster.admin().cluster().getReplicasList().stream()
        .filter(replica -> replica.getShard() != 0 && replica.getRole().equals("LEADER"))
        .toList();
  }

  /// Returns when every data shard has a leader of a later term.
  private static void transferAllLeaders() {
    int shards = cluster.admin().cluster().getState().getShardsCount() - 1;
    Map<Integer, Long> terms = new HashMap<>();
    Set<Integer> changed = new HashSet<>();
    while (changed.size() < shards) {
      for (ReplicaStatus leader : leaders()) {
        if (leader.getTerm() > terms.computeIfAbsent(leader.getShard(), _ -> leader.getTerm())) {
          changed.add(leader.getShard());
        } else {
          transfer(leader);
        }
      }
    }
  }

  private static void transfer(ReplicaStatus leader) {
    var request =
        TransferLeaderRequest.newBuilder()
            .setShard(leader.getShard())
            .setTargetNode(leader.getNode() % 3 + 1);
    try {
      var _ = cluster.admin().transfer(request.build(), PATIENCE);
    } catch (HalcyonException e) {
      // Balancing may be transferring the same shard.
      assertThat(e.failure()).isInstanceOfAny(Failure.Unavailable.class, Failure.NotLeader.class);
    }
  }
}
