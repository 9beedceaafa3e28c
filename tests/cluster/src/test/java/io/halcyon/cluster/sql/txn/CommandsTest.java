package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.testkit.JdbcSession;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What cursors and functions see beside other sessions, and what the versions of a transaction's
/// writes cost. The router has little memory, and any spill fails.
class CommandsTest {
  private static final String SETTINGS =
      """
      router:
        transactions: {buffered-bytes-max: 67108864}
        sql: {statement-bytes-max: 4194304, spill-bytes-max: 1}
      """;
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED";

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.ofShards(2)
          .routerSettings(
              config -> ConfigLoader.of("router", config).file("test", SETTINGS).load().value());

  private final JdbcSession own = CLUSTER.session();
  private final JdbcSession other = CLUSTER.session();

  CommandsTest() throws SQLException {}

  @BeforeEach
  void create() {
    own.ok("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
    own.ok("CREATE TABLE t (id int PRIMARY KEY, n int)");
    own.ok("INSERT INTO t SELECT g, 0 FROM generate_series(1, 3000) g");
  }

  @AfterEach
  void close() throws SQLException {
    own.close();
    other.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TABLE", "TEMPORARY TABLE"})
  void aLoopThatUpdatesOneRowNeedsConstantSpace(String kind) {
    own.ok("CREATE " + kind + " hot (id int PRIMARY KEY, n int, pad text)");
    own.ok("BEGIN; INSERT INTO hot VALUES (1, 0, repeat('x', 4000)); SAVEPOINT s");
    own.ok("DECLARE c CURSOR FOR SELECT n FROM hot");

    own.ok(
        "DO $$ BEGIN FOR i IN 1..3000 LOOP BEGIN UPDATE hot SET n = n + 1 WHERE id = 1; EXCEPTION WHEN division_by_zero THEN END; END LOOP; END $$");

    assertThat(own.run("SELECT n FROM hot")).isEqualTo("3000");
    assertThat(own.run("FETCH ALL c")).isEqualTo("0");
    assertThat(own.run("ROLLBACK TO s; SELECT n FROM hot")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void aWriteReadsNoRowOfACursor(String level) throws Exception {
    Costs.Cost cost =
        CLUSTER
            .costs()
            .measure(() -> {
              own.ok(
                  "BEGIN ISOLATION LEVEL "
                      + level
                      + "; DECLARE c CURSOR FOR SELECT id, n FROM t ORDER BY id");
              own.ok("UPDATE t SET n = 1 WHERE id = 3000");
            });

    assertThat(cost.rows()).isLessThan(10);
    assertThat(own.run("MOVE 2999 c; FETCH ALL c")).isEqualTo("3000|0");
  }

  @Test
  void cursorsKeepTheirSnapshotsUnderReadCommitted() {
    own.ok(READ_COMMITTED + "; DECLARE a CURSOR FOR SELECT id, n FROM t ORDER BY id; FETCH a");
    other.ok("UPDATE t SET n = 1 WHERE id > 2998");
    own.ok("DECLARE b CURSOR FOR SELECT id, n FROM t ORDER BY id");
    other.ok("DELETE FROM t WHERE id = 2999");
    own.ok("UPDATE t SET n = n + 10 WHERE id = 3000");

    assertThat(own.run("MOVE 2997 a; FETCH ALL a")).isEqualTo("2999|0 3000|0");
    assertThat(own.run("SELECT id, n FROM t WHERE id > 2998")).isEqualTo("3000|11");
    assertThat(own.run("MOVE 2998 b; FETCH ALL b")).isEqualTo("2999|1 3000|1");
  }

  @Test
  void aCursorThatAFunctionReturnsUnreadKeepsTheFunctionsSnapshot() {
    own.ok(
        "CREATE FUNCTION opened() RETURNS refcursor LANGUAGE plpgsql AS $$ DECLARE c refcursor := 'c'; BEGIN PERFORM pg_advisory_lock(1); OPEN c FOR SELECT n FROM t WHERE id = 1; RETURN c; END $$");
    own.ok(READ_COMMITTED + "; SELECT opened() FROM t WHERE id = 2");
    other.ok("UPDATE t SET n = 5 WHERE id = 1");

    assertThat(own.run("SELECT n FROM t WHERE id = 1")).isEqualTo("5");
    assertThat(own.run("FETCH ALL c")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ALTER TABLE t ALTER n TYPE bigint", "TRUNCATE t", "DROP TABLE t"})
  void aCursorKeepsItsRowsWhenItsTransactionAdoptsAnothersDdl(String ddl) {
    own.ok("CREATE TABLE u (id int)");
    own.ok(READ_COMMITTED + " READ ONLY; DECLARE c CURSOR FOR SELECT id, n FROM t ORDER BY id");
    own.ok("SELECT FROM u");
    other.ok(ddl);
    own.ok("SELECT FROM u");

    assertThat(own.run("MOVE 2999 c; FETCH ALL c")).isEqualTo("3000|0");
  }

  @Test
  void theCommitChecksWhatAHeldCursorWrites() {
    own.ok("CREATE TABLE child (id int REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
    own.ok(
        "CREATE FUNCTION orphan() RETURNS int LANGUAGE sql AS 'INSERT INTO child VALUES (-1) RETURNING id'");
    own.ok("BEGIN; DECLARE c CURSOR WITH HOLD FOR SELECT orphan()");

    assertThat(own.run("COMMIT")).isEqualTo("!23503");
    assertThat(own.run("SELECT count(*) FROM child")).isEqualTo("0");
  }

  @Test
  void aTriggerForOtherEventsLeavesAnInsertInBatches() throws Exception {
    own.ok(
        "CREATE FUNCTION counted() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := (SELECT count(*) FROM t); RETURN NEW; END'");
    own.ok("CREATE TRIGGER counted BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION counted()");

    Costs.Cost cost =
        CLUSTER
            .costs()
            .measure(() -> own.ok("INSERT INTO t SELECT -g FROM generate_series(1, 200) g"));

    assertThat(cost.requests()).isLessThan(5);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t SELECT -id, c FROM t, counted() c WHERE id <= 200",
        "INSERT INTO t SELECT -id, (SELECT counted()) FROM t WHERE id <= 200",
        "UPDATE t SET id = -id, n = 3000 WHERE id <= 200 AND n < (SELECT counted())"
      })
  void aReaderThatRunsBeforeTheFirstRowLeavesTheWritesInBatches(String statement) throws Exception {
    own.ok(
        "CREATE FUNCTION counted() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM t); END'");

    Costs.Cost cost = CLUSTER.costs().measure(() -> own.ok(statement));

    assertThat(cost.requests()).isLessThan(20);
    assertThat(own.run("SELECT count(*) FROM t WHERE n = 3000")).isEqualTo("200");
  }

  @ParameterizedTest
  @CsvSource({
    "SELECT logged(id) FROM t, 3003",
    "INSERT INTO t SELECT -id FROM t RETURNING id, 6000"
  })
  void aRowLimitEndsAQuerysCallsButNoOtherStatement(String sql, String rows) throws Exception {
    own.ok(
        "CREATE FUNCTION logged(i int) RETURNS int LANGUAGE sql AS 'INSERT INTO t VALUES (-i) RETURNING i'");

    try (Connection connection = CLUSTER.connect();
        Statement limited = connection.createStatement()) {
      limited.setMaxRows(3);
      limited.executeQuery(sql).close();
    }

    assertThat(other.run("SELECT count(*) FROM t")).isEqualTo(rows);
  }

  @Test
  void theInsertsOfAQuerysFunctionShareTheirRequests() throws Exception {
    own.ok(
        "CREATE FUNCTION logged(i int) RETURNS void LANGUAGE plpgsql AS 'BEGIN INSERT INTO t VALUES (-i, 0); END'");

    Costs.Cost cost =
        CLUSTER
            .costs()
            .measure(() -> own.ok("SELECT logged(id) FROM t WHERE id BETWEEN 1 AND 200"));

    assertThat(cost.roundTrips()).isLessThan(10);
    assertThat(own.run("SELECT count(*) FROM t")).isEqualTo("3200");
  }
}
