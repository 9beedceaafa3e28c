package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.JdbcSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A transaction keeps its locks for as long as its session may be idle, and fails if it loses one.
@Timeout(120)
class LostLocksTest {
  private static final String ROUTER = "router:\n  transactions:\n    idle-timeout: 1s\n";

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.ofShards(3)
          .spreadTables()
          .routerSettings(
              config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value());

  @BeforeAll
  static void createTables() {
    try (DirectSession session = CLUSTER.directSession()) {
      session.ok(
          """
          CREATE TABLE stock (id int PRIMARY KEY, n int);
          CREATE TABLE sale (stock int REFERENCES stock);
          INSERT INTO stock SELECT i, 0 FROM generate_series(0, 20) i
          """);
    }
  }

  @Test
  void onlyTheSessionsSettingEndsAnIdleTransaction() throws Exception {
    try (JdbcSession busy = CLUSTER.session();
        JdbcSession idle = CLUSTER.session();
        JdbcSession limited = CLUSTER.session();
        JdbcSession observer = CLUSTER.session()) {
      idle.ok("BEGIN; SELECT FROM stock WHERE id = 1 FOR UPDATE");
      limited.ok(
          "SET idle_in_transaction_session_timeout = '10s'; BEGIN; SELECT FROM stock WHERE id = 2 FOR UPDATE");
      busy.ok(
          "SET idle_in_transaction_session_timeout = '10s'; BEGIN; UPDATE stock SET n = 1 WHERE id = 0");
      CompletableFuture<String> waiting =
          busy.startWaiting("SELECT FROM stock WHERE id = 1 FOR SHARE");
      CLUSTER.clock().advance(Duration.ofSeconds(11));

      Eventually.isEqualTo(
          "the free row",
          () -> observer.run("SELECT id FROM stock WHERE id IN (0, 1, 2) FOR UPDATE SKIP LOCKED"),
          "2");
      assertThat(idle.run("SHOW idle_in_transaction_session_timeout")).isEqualTo("0");
      idle.ok("COMMIT");
      assertThat(waiting.get()).isEmpty();
      busy.ok("COMMIT");
      assertThat(limited.run("COMMIT")).startsWith("!");
    }
  }

  @Test
  void locksLostInALeaderCrashFailTheCommitUnlessOnlyWritesTookThem() throws Exception {
    List<JdbcSession> sessions = new ArrayList<>();
    List<JdbcSession> replayed = new ArrayList<>();
    for (String isolation : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
      for (String locking :
          List.of(
              "SELECT FROM stock WHERE id = %d FOR UPDATE",
              "SELECT FROM stock WHERE id = %d FOR KEY SHARE",
              "UPDATE stock SET n = -1 WHERE id = %d",
              "INSERT INTO sale VALUES (%d)")) {
        JdbcSession session = CLUSTER.session();
        session.ok(
            "BEGIN ISOLATION LEVEL " + isolation + "; " + locking.formatted(sessions.size() + 3));
        sessions.add(session);
        if (isolation.equals("SERIALIZABLE") && !locking.startsWith("SELECT")) {
          replayed.add(session);
        }
      }
    }

    IntStream.rangeClosed(1, CLUSTER.shards()).forEach(CLUSTER::failOver);

    // To lock a row again does not make up for the time between.
    sessions.getFirst().ok("SELECT FROM stock WHERE id = 3 FOR UPDATE");
    for (JdbcSession session : sessions) {
      try (session) {
        if (replayed.contains(session)) {
          session.ok("COMMIT");
        } else {
          assertThat(session.run("COMMIT")).isEqualTo("!40001");
        }
      }
    }
    try (DirectSession session = CLUSTER.directSession()) {
      assertThat(
              session.run(
                  "SELECT id FROM stock WHERE n < 0 UNION ALL SELECT stock FROM sale ORDER BY 1"))
          .isEqualTo("13 14");
    }
  }
}
