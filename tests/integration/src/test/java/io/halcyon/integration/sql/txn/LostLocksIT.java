package io.halcyon.integration.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.integration.sql.JdbcSession;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A transaction keeps its locks for as long as its session may be idle, and fails if it loses one.
@Timeout(120)
class LostLocksIT {
  private static final String ROUTER = "router:\n  transactions:\n    idle-timeout: 1s\n";

  private static EmbeddedCluster cluster;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(3)
            .shards(3)
            .spreadTables()
            .readyWithin(Duration.ofMinutes(5))
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value())
            .start();
    url = Jdbc.url(cluster);
    cluster
        .client()
        .sql()
        .update(
            """
            CREATE TABLE stock (id int PRIMARY KEY, n int);
            CREATE TABLE sale (stock int REFERENCES stock);
            INSERT INTO stock SELECT i, 0 FROM generate_series(0, 20) i
            """);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void onlyTheSessionsSettingEndsAnIdleTransaction() throws Exception {
    try (JdbcSession busy = new JdbcSession(url);
        JdbcSession idle = new JdbcSession(url);
        JdbcSession limited = new JdbcSession(url)) {
      idle.ok("BEGIN; SELECT FROM stock WHERE id = 1 FOR UPDATE");
      limited.ok(
          "SET idle_in_transaction_session_timeout = 500; BEGIN; SELECT FROM stock WHERE id = 2 FOR UPDATE");
      busy.ok(
          "SET idle_in_transaction_session_timeout = 500; BEGIN; UPDATE stock SET n = 1 WHERE id = 0; SELECT pg_sleep(1.5); COMMIT");

      assertThat(busy.run("SELECT id FROM stock WHERE id IN (1, 2) FOR UPDATE SKIP LOCKED"))
          .isEqualTo("2");
      assertThat(idle.run("SHOW idle_in_transaction_session_timeout")).isEqualTo("0");
      idle.ok("COMMIT");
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
        JdbcSession session = new JdbcSession(url);
        session.ok(
            "BEGIN ISOLATION LEVEL " + isolation + "; " + locking.formatted(sessions.size() + 3));
        sessions.add(session);
        if (isolation.equals("SERIALIZABLE") && !locking.startsWith("SELECT")) {
          replayed.add(session);
        }
      }
    }

    for (EmbeddedNode node : cluster.nodes()) {
      node.kill();
    }
    for (EmbeddedNode node : cluster.nodes()) {
      node.start();
    }
    cluster.awaitReady(Duration.ofMinutes(1));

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
    assertThat(
            cluster
                .client()
                .sql()
                .query("SELECT id FROM stock WHERE n < 0 UNION ALL SELECT stock FROM sale"))
        .extracting(row -> row.getInt(0))
        .containsExactlyInAnyOrder(13, 14);
  }
}
