package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the commit of a serializable transaction validates of a query with `SKIP LOCKED`.
@Tag("slow")
@Timeout(120)
class SkipLockedSearchTest {
  private static final String SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE; ";
  private static final String FREE =
      "NOT EXISTS (SELECT FROM task o WHERE o.lane = t.lane AND o.taken)";
  private static final String FIRST = " ORDER BY rank LIMIT 1 FOR UPDATE OF t SKIP LOCKED";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE task (id int PRIMARY KEY, rank int, lane text, taken bool DEFAULT false);
          CREATE INDEX ON task (lane);
          CREATE TABLE lane (name text PRIMARY KEY, open bool DEFAULT true);
          CREATE VIEW ready AS SELECT * FROM task WHERE lane IN (SELECT name FROM lane WHERE open)
          """);
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok(
        """
        DELETE FROM task; DELETE FROM lane;
        INSERT INTO task VALUES (1, 5, 'a'); INSERT INTO lane VALUES ('a')
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
    first.close();
    second.close();
  }

  static Stream<String> searches() {
    return Stream.of(
        "SELECT id FROM task t WHERE " + FREE + FIRST,
        "SELECT id FROM task t WHERE " + FREE + " FOR UPDATE SKIP LOCKED",
        "SELECT id FROM task t WHERE NOT taken" + FIRST,
        "SELECT id FROM task t WHERE lane IN (SELECT name FROM lane FOR UPDATE SKIP LOCKED)"
            + FIRST,
        "SELECT id FROM task t ORDER BY (SELECT count(*) FROM lane), rank LIMIT 1 FOR UPDATE SKIP LOCKED",
        "SELECT id FROM task t JOIN lane ON name = lane || '' WHERE open" + FIRST,
        "SELECT id FROM task t, LATERAL (SELECT count(*) n FROM lane WHERE name = lane) l WHERE n > 0"
            + FIRST,
        "SELECT id FROM ready t" + FIRST,
        "WITH l AS (TABLE lane), c AS (SELECT id FROM task t JOIN l ON name = lane"
            + FIRST
            + ") TABLE c");
  }

  /// Adds a task that a replay would claim instead, and makes the claim commit after that.
  private void produce() {
    second.ok("INSERT INTO lane VALUES ('b'); INSERT INTO task VALUES (2, 1, 'b')");
    second.ok("TABLE task");
  }

  @ParameterizedTest
  @MethodSource("searches")
  void aClaimCommitsWhateverIsAddedBesideTheRowsOfItsConditions(String search) {
    String claim = "UPDATE task SET taken = true WHERE id = (" + search + ") RETURNING id";
    assertThat(first.run(SERIALIZABLE + claim)).isEqualTo("1");
    produce();

    first.ok("COMMIT");

    assertThat(second.run("SELECT id FROM task WHERE taken")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM task t WHERE id = (SELECT id FROM task ORDER BY rank LIMIT 1)",
        "SELECT id FROM task t WHERE rank <= (SELECT min(rank) FROM task)",
        "SELECT id FROM task t, LATERAL (SELECT count(*) n FROM lane WHERE name >= lane) l WHERE n > 0",
        "WITH l AS MATERIALIZED (TABLE lane) SELECT id FROM task t WHERE lane IN (SELECT name FROM l)"
      })
  void aClaimFailsIfTheRowsOfItsConditionsChange(String search) {
    String claim = "UPDATE task SET taken = true WHERE id = (" + search + FIRST + ") RETURNING id";
    assertThat(first.run(SERIALIZABLE + claim)).isEqualTo("1");
    produce();

    assertThat(first.run("COMMIT")).isEqualTo("!40001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, (SELECT count(*) FROM lane) FROM (SELECT id FROM ready t" + FIRST + ") c",
        "SELECT id, n FROM (SELECT id FROM task FOR UPDATE SKIP LOCKED) c, (SELECT count(*) n FROM lane) l"
            + " WHERE id = 1",
        "WITH l AS (TABLE lane), c AS (SELECT id FROM task t JOIN l ON name = lane"
            + FIRST
            + ") SELECT id, (SELECT count(*) FROM l) FROM c"
      })
  void whatTheStatementReadsOutsideTheSearchIsValidated(String query) {
    assertThat(first.run(SERIALIZABLE + query)).isEqualTo("1|1");
    first.ok("UPDATE task SET taken = true WHERE id = 1");
    second.ok("INSERT INTO lane VALUES ('b')");
    second.ok("TABLE task");

    assertThat(first.run("COMMIT")).isEqualTo("!40001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, open FROM task t JOIN lane ON name = lane",
        "SELECT id, open FROM task t LEFT JOIN lane ON name = lane",
        "SELECT id, l.open FROM task t, (SELECT open FROM lane ORDER BY name LIMIT 1) l",
        "SELECT id, l.open FROM task t, LATERAL (SELECT open FROM lane WHERE name = lane) l",
        "SELECT id, open FROM (SELECT *, (SELECT open FROM lane WHERE name = lane) FROM task) t"
      })
  void aValueThatTheSearchReturnsFromAnUnlockedRowIsValidated(String query) {
    assertThat(first.run(SERIALIZABLE + query + FIRST)).isEqualTo("1|t");
    second.ok("UPDATE lane SET open = NULL");

    assertThat(first.run("UPDATE lane SET open = false; COMMIT")).isEqualTo("!40001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM task t WHERE " + FREE + FIRST,
        "SELECT id FROM task t WHERE id = ? AND " + FREE + " FOR UPDATE SKIP LOCKED",
        "SELECT id FROM task t WHERE lane NOT IN (SELECT lane FROM task WHERE taken)" + FIRST,
        "SELECT id FROM task t WHERE (SELECT count(*) FROM task WHERE taken) < 1" + FIRST,
        "SELECT id FROM task t WHERE (SELECT count(*) + random() FROM task WHERE taken) < 1"
            + FIRST,
        "SELECT t.id FROM task t LEFT JOIN task o ON o.lane = t.lane AND o.taken WHERE o.id IS NULL"
            + " ORDER BY t.rank LIMIT 1 FOR UPDATE OF t SKIP LOCKED",
        "SELECT id FROM task t, LATERAL (SELECT count(*) n FROM task WHERE lane = t.lane AND taken) l"
            + " WHERE n = 0"
            + FIRST,
        "WITH busy AS MATERIALIZED (SELECT lane FROM task WHERE taken)"
            + " SELECT id FROM task t WHERE lane NOT IN (TABLE busy)"
            + FIRST
      })
  void aConditionOnOtherRowsHoldsForOnlyOneWorker(String search) {
    first.ok("INSERT INTO task VALUES (2, 6, 'a')");
    assertThat(first.run(SERIALIZABLE + search.replace("?", "1"))).isEqualTo("1");
    assertThat(second.run(SERIALIZABLE + search.replace("?", "2"))).isEqualTo("2");

    String one = first.run("UPDATE task SET taken = true WHERE id = 1; COMMIT");
    String other = second.run("UPDATE task SET taken = true WHERE id = 2; COMMIT");

    assertThat(List.of(one, other)).containsOnlyOnce("!40001");
  }

  @Test
  void aSearchSeesTheTransactionsOwnWrites() {
    first.ok(SERIALIZABLE + "UPDATE lane SET open = false");

    assertThat(first.run("SELECT id FROM ready t" + FIRST)).isEmpty();
  }
}
