package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `READ COMMITTED` transactions that remove referenced rows beside other writers of the children.
@Tag("slow")
@Timeout(120)
class ParentRemovalsTest {
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED; ";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE worker (id int PRIMARY KEY);
          CREATE TABLE job (id serial PRIMARY KEY, worker int REFERENCES worker ON DELETE SET NULL);
          CREATE TABLE team (id int PRIMARY KEY);
          CREATE TABLE player (id serial PRIMARY KEY, team int REFERENCES team);
          CREATE INDEX ON player (team)
          """);
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok(
        """
        DELETE FROM job; DELETE FROM worker; DELETE FROM player; DELETE FROM team;
        INSERT INTO team VALUES (1), (2); INSERT INTO player (team) VALUES (1)
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
    first.close();
    second.close();
  }

  @Test
  void deletesOfDifferentParentsAllCommitWithoutAnIndexOnTheChildren() {
    first.ok(
        """
        INSERT INTO worker SELECT generate_series(0, 39);
        INSERT INTO job (worker) SELECT id FROM worker, generate_series(1, 3)
        """);
    List<CompletableFuture<Void>> sessions = new ArrayList<>();
    for (int session = 0; session < 4; session++) {
      int from = 10 * session;
      sessions.add(
          CompletableFuture.runAsync(() -> deleteTenWorkers(from), Thread::startVirtualThread));
    }
    sessions.forEach(CompletableFuture::join);

    assertThat(first.run("SELECT count(*), count(worker) FROM job")).isEqualTo("120|0");
  }

  private static void deleteTenWorkers(int from) {
    try (JdbcSession session = CLUSTER.session()) {
      for (int id = from; id < from + 10; id++) {
        session.ok(READ_COMMITTED + "DELETE FROM worker WHERE id = " + id + "; COMMIT");
      }
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, !23503", "2, 1"})
  void aRemovalThatWasRolledBackDoesNotFailTheCommit(int team, String result) {
    first.ok(READ_COMMITTED + "SAVEPOINT s");
    assertThat(first.run("DELETE FROM team WHERE id = " + team)).isEqualTo(result);
    first.ok("ROLLBACK TO s");
    second.ok("DELETE FROM player; INSERT INTO player (team) VALUES (" + team + ")");

    first.ok("INSERT INTO team VALUES (3); COMMIT");
  }
}
