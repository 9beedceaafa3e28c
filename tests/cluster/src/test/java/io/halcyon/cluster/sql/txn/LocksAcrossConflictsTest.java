package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Serializable transactions that hold row locks, or have lost them, when they meet a conflict.
@Tag("slow")
@Timeout(120)
class LocksAcrossConflictsTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE stock (id int PRIMARY KEY, n int);
          CREATE TABLE busy (id int PRIMARY KEY, n int)
          """);
    }
  }

  private static JdbcSession connect() throws SQLException {
    JdbcSession session = CLUSTER.session();
    session.ok("SET default_transaction_isolation = serializable");
    return session;
  }

  @BeforeEach
  void fill() throws SQLException {
    first = connect();
    second = connect();
    first.ok(
        """
        DELETE FROM stock; INSERT INTO stock VALUES (1, 0), (2, 0), (3, 0);
        DELETE FROM busy; INSERT INTO busy VALUES (1, 0)
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.close();
    second.close();
  }

  private static void loseAllLocks() {
    IntStream.rangeClosed(1, CLUSTER.shards()).forEach(CLUSTER::failOver);
  }

  @Test
  void aDeadlockThroughALockThatAReplayHasInheritedIsDetected() throws Exception {
    first.ok(
        """
        BEGIN; SELECT count(*) FROM busy;
        SAVEPOINT s; UPDATE stock SET n = 1 WHERE id = 2; ROLLBACK TO s;
        SELECT FROM stock WHERE id = 1 FOR UPDATE
        """);
    second.ok("BEGIN; UPDATE stock SET n = 2 WHERE id = 2");
    CompletableFuture<String> waiting =
        second.startWaiting("SELECT FROM stock WHERE id = 1 FOR UPDATE");
    try (JdbcSession third = connect()) {
      third.ok("UPDATE busy SET n = 1; UPDATE stock SET n = 5 WHERE id = 3");
    }

    CompletableFuture<String> replayed =
        first.start("UPDATE stock SET n = n + 1 WHERE id = 3 RETURNING n");

    assertThat(waiting.get()).isEqualTo("!40P01");
    assertThat(replayed.get()).isEqualTo("6");
    first.ok("COMMIT");
  }

  @Test
  void aNumberFromACounterWhoseLockWasLostIsNoDuplicate() throws Exception {
    String next = "BEGIN; UPDATE busy SET n = n + 10 WHERE id = 1 RETURNING n";
    assertThat(first.run(next)).isEqualTo("10");
    loseAllLocks();
    assertThat(second.run(next)).isEqualTo("10");
    second.ok("INSERT INTO stock VALUES (10, 0); COMMIT");

    assertThat(first.run("INSERT INTO stock VALUES (10, 0)")).isEqualTo("!40001");
  }

  @Test
  void anAutocommitInsertOfAKeyThatItsReadsShowFreeIsNoDuplicate() throws Exception {
    first.ok("BEGIN; INSERT INTO stock VALUES (4, 0)");
    CompletableFuture<String> waiting =
        second.startWaiting("INSERT INTO stock SELECT max(id) + 1, 0 FROM stock RETURNING id");

    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("5");
    assertThat(second.run("INSERT INTO stock SELECT max(id), 0 FROM stock")).isEqualTo("!23505");
  }

  @Test
  void aConflictIsNotReplayedIfALockWasLost() throws Exception {
    first.ok(
        """
        BEGIN; SELECT FROM stock WHERE id = 1 FOR UPDATE;
        INSERT INTO stock VALUES (9, 1) ON CONFLICT (id) DO UPDATE SET n = 1
        """);
    second.ok("BEGIN; SELECT FROM stock WHERE id = 2 FOR UPDATE; SELECT count(*) FROM busy");
    loseAllLocks();
    try (JdbcSession third = connect()) {
      third.ok(
          "INSERT INTO stock VALUES (9, 5); UPDATE busy SET n = 1; UPDATE stock SET n = 5 WHERE id = 3");
    }

    assertThat(first.run("COMMIT")).isEqualTo("!40001");
    assertThat(second.run("UPDATE stock SET n = 2 WHERE id = 3")).isEqualTo("!40001");
    assertThat(first.run("SELECT n FROM stock WHERE id = 9")).isEqualTo("5");
  }
}
