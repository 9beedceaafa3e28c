package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.DirectSession;
import io.halcyon.cluster.Gate;
import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Autocommit statements of many sessions on one row all succeed, in a few attempts each.
@Tag("slow")
@Timeout(180)
class AutocommitContentionTest {
  private static final int SESSIONS = 16;
  private static final int RETRIES_EACH_MAX = 4;

  private static final List<String> LEVELS =
      List.of("serializable", "repeatable read", "read committed");

  /// Each adds one to the row's `n`.
  private static final List<String> INCREMENTS =
      List.of(
          "UPDATE tally SET n = n + 1 WHERE name = 'hot'",
          "UPDATE tally SET n = n + 1 WHERE kind = 1",
          "UPDATE tally SET n = n + 1 WHERE id + 0 = 1",
          "UPDATE tally t SET n = (SELECT max(n) FROM tally) * 0 + t.n + 1 FROM kinds k WHERE k.id = kind AND k.id = 1",
          "INSERT INTO tally VALUES (3, 'hot') ON CONFLICT (name) DO UPDATE SET n = tally.n + 1",
          "MERGE INTO tally USING (VALUES ('hot')) v (w) ON name = w WHEN MATCHED THEN UPDATE SET n = n + 1",
          "WITH c AS (UPDATE tally SET n = n + 1 WHERE name = 'hot' RETURNING n)"
              + " SELECT repeat('x', 100) FROM c, generate_series(1, 3000)",
          "DO $$ BEGIN UPDATE tally SET n = n + 1 WHERE name = 'hot'; END $$");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE kinds (id int PRIMARY KEY);
          CREATE TABLE tally (id int PRIMARY KEY, name text UNIQUE, kind int REFERENCES kinds, n int);
          CREATE INDEX ON tally (kind);
          CREATE TABLE tickets (n int PRIMARY KEY);
          INSERT INTO kinds VALUES (1), (2);
          INSERT INTO tally VALUES (1, 'hot', 1, 0), (2, 'cold', 2, 0)
          """);
    }
  }

  static Stream<Arguments> increments() {
    return LEVELS.stream()
        .flatMap(level -> INCREMENTS.stream().map(sql -> Arguments.of(level, sql)));
  }

  @ParameterizedTest
  @MethodSource("increments")
  void noIncrementFailsOrIsLost(String level, String increment) throws Exception {
    increment(SESSIONS, level, increment);
  }

  @Test
  void moreSessionsNeedNoMoreAttemptsEach() throws Exception {
    increment(64, "serializable", INCREMENTS.getFirst());
  }

  private static void increment(int sessions, String level, String increment) throws Exception {
    try (JdbcSession observer = CLUSTER.session()) {
      observer.ok("UPDATE tally SET n = 0");
      long retries = retries(observer);
      runInSessions(sessions, level, increment);
      assertThat(observer.run("SELECT n FROM tally WHERE id = 1")).isEqualTo("" + sessions);
      assertThat(retries(observer) - retries)
          .isLessThanOrEqualTo((long) sessions * RETRIES_EACH_MAX);
    }
  }

  /// No row lock helps these statements, because each writes another row.
  @Test
  void statementsThatScanWhatTheOthersInsertAllSucceed() throws Exception {
    runInSessions(SESSIONS, "serializable", "INSERT INTO tickets SELECT count(*) FROM tickets");
    try (JdbcSession observer = CLUSTER.session()) {
      assertThat(observer.run("SELECT count(*), max(n) + 1 FROM tickets"))
          .isEqualTo(SESSIONS + "|" + SESSIONS);
    }
  }

  private static long retries(JdbcSession observer) {
    return Long.parseLong(
        observer.run(
            "SELECT coalesce(sum(retries), 0) FROM pg_stat_statements s JOIN pg_database d ON d.oid = dbid"
                + " WHERE datname = current_database()"));
  }

  /// No statement locks or commits before all have tried to, so all of them conflict.
  private static void runInSessions(int sessions, String level, String statement) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      try (Gate gate = CLUSTER.network().holdRequests(call -> writer(call).isPresent())) {
        for (int i = 0; i < sessions; i++) {
          all.add(
              threads.submit(() -> {
                try (DirectSession session = CLUSTER.directSession()) {
                  session.ok("SET default_transaction_isolation = '" + level + "'");
                  session.ok(statement);
                }
              }));
        }
        Set<TxnId> writers = new HashSet<>();
        while (writers.size() < sessions) {
          writers.add(writer(gate.next().call()).orElseThrow().id());
        }
      }
      for (Future<?> each : all) {
        each.get();
      }
    }
  }

  private static Optional<TxnRef> writer(ShardCall call) {
    return call.request()
        .filter(_ -> call.isOfSession())
        .map(request ->
            switch (request) {
              case Request.Lock lock -> lock.txn();
              case Request.Prepare prepare -> prepare.txn();
              case Request.CommitOnePhase commit -> commit.txn();
              default -> null;
            });
  }
}
