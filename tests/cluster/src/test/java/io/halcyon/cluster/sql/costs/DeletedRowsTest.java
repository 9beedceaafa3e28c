package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs.Cost;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Limited reads do not fetch the rows that their transaction has deleted again and again.
@Timeout(120)
class DeletedRowsTest {
  private static final int ROWS = 1_000;
  private static final int READS = 50;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession session;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE t (id int PRIMARY KEY, no int);
          CREATE INDEX ON t (no);
          CREATE TABLE queues (queue int, id int, PRIMARY KEY (queue, id));
          INSERT INTO t SELECT 2 * g, g FROM generate_series(1, %1$d) g;
          INSERT INTO queues SELECT g %% 2, g FROM generate_series(1, %1$d) g;
          CREATE FUNCTION number() RETURNS trigger LANGUAGE plpgsql AS
            'BEGIN NEW.no := (SELECT coalesce(max(no), 0) + 1 FROM t); RETURN NEW; END';
          CREATE TRIGGER number BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.no IS NULL)
            EXECUTE FUNCTION number()
          """
              .formatted(ROWS));
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    session = CLUSTER.session();
  }

  @AfterEach
  void disconnect() throws SQLException {
    session.ok("ROLLBACK");
    session.close();
  }

  private static int fetched(Cost cost) {
    return cost.rows() + cost.entries();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "REPEATABLE READ"})
  void aTriggerNumbersTheRowsOfAnEmptiedTable(String level) throws Exception {
    session.ok("BEGIN ISOLATION LEVEL " + level + "; DELETE FROM t");

    Cost cost =
        CLUSTER.costs().measure(() -> session.ok("INSERT INTO t SELECT generate_series(1, 50)"));

    assertThat(session.run("SELECT count(*), max(no) FROM t WHERE id = no")).isEqualTo("50|50");
    assertThat(fetched(cost)).isLessThan(ROWS + READS * 120);
  }

  @Test
  void aLoopTakesTheFirstRowUntilNoneIsLeft() throws Exception {
    session.ok("BEGIN");

    Cost cost =
        CLUSTER
            .costs()
            .measure(() ->
                session.ok(
                    """
                    DO $$ BEGIN FOR i IN 1..300 LOOP
                      DELETE FROM t WHERE id = (SELECT min(id) FROM t);
                    END LOOP; END $$
                    """));

    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("602");
    assertThat(fetched(cost)).isLessThan(300 * 20);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DELETE FROM t | SELECT count(*) FROM (TABLE t LIMIT 1) s | 0
          DELETE FROM t WHERE id < 2000 | SELECT min(id) FROM t | 2000
          DELETE FROM t WHERE id BETWEEN 3 AND 1997 | SELECT id FROM t ORDER BY id LIMIT 2 | 2 1998
          DELETE FROM t WHERE id BETWEEN 3 AND 1997 | SELECT id FROM t ORDER BY id DESC LIMIT 3 | 2000 1998 2
          UPDATE t SET no = -no | SELECT max(no) FROM t | -1
          DELETE FROM queues WHERE id < 999 \
            | SELECT id FROM queues WHERE queue IN (0, 1) ORDER BY id LIMIT 1 | 999
          DELETE FROM queues WHERE id > 2 \
            | SELECT id FROM generate_series(0, 1) g, \
              LATERAL (SELECT id FROM queues WHERE queue = g ORDER BY id DESC LIMIT 1) s | 2 1
          """)
  void aRepeatedReadSkipsThem(String change, String query, String result) throws Exception {
    session.ok("BEGIN; " + change);
    assertThat(session.run(query)).isEqualTo(result);

    Cost cost = CLUSTER.costs().measure(() -> assertThat(session.run(query)).isEqualTo(result));

    assertThat(fetched(cost)).isLessThan(150);
  }

  @Test
  void laterInsertsAndRollbacksAreSeen() {
    session.ok("BEGIN; SAVEPOINT s; DELETE FROM t WHERE id < 2000");
    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("2000");
    session.ok("INSERT INTO t VALUES (501, 0)");
    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("501");
    session.ok("ROLLBACK TO s");
    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("2");
  }

  @Test
  void anOlderCursorSeesThem() {
    session.ok("BEGIN; DECLARE c CURSOR FOR SELECT id FROM t ORDER BY id");
    session.ok("DELETE FROM t WHERE id < 2000");
    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("2000");
    assertThat(session.run("FETCH c")).isEqualTo("2");
  }

  @Test
  void anOlderCursorHidesNoLaterInsert() {
    session.ok("BEGIN; DELETE FROM t WHERE id < 2000");
    session.ok("DECLARE c CURSOR FOR SELECT id FROM t ORDER BY id LIMIT 1");
    session.ok("INSERT INTO t VALUES (501, 0)");
    assertThat(session.run("FETCH c")).isEqualTo("2000");
    assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("501");
  }

  @Test
  void aLaterSnapshotSeesTheInsertsOfOthers() throws SQLException {
    try (JdbcSession other = CLUSTER.session()) {
      session.ok("BEGIN ISOLATION LEVEL READ COMMITTED; DELETE FROM t WHERE id < 2000");
      assertThat(session.run("SELECT min(id) FROM t")).isEqualTo("2000");
      other.ok("INSERT INTO t VALUES (501, 0)");
      String first = session.run("SELECT min(id) FROM t");
      other.ok("DELETE FROM t WHERE id = 501");

      assertThat(first).isEqualTo("501");
    }
  }
}
