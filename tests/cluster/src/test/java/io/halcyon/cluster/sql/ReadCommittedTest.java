package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.Gate;
import io.halcyon.cluster.TestCluster;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a statement of `READ COMMITTED` goes on from when it has waited for another transaction.
@Tag("slow")
@Timeout(120)
class ReadCommittedTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;
  private final ExecutorService others = Executors.newCachedThreadPool();

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update("CREATE TABLE counters (id int PRIMARY KEY, n int NOT NULL)");
    sql.update("INSERT INTO counters SELECT i, 0 FROM generate_series(1, 20) i");
  }

  private static int n(int id) {
    return sql.query("SELECT n FROM counters WHERE id = $1", id).getFirst().getInt(0);
  }

  /// Runs a statement in a READ COMMITTED block while another one holds what it wants, until that
  /// commits.
  private <T> T after(List<String> before, Function<SqlSession, T> statement) throws Exception {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      before.forEach(first::update);
      second.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      Future<T> waiting = others.submit(() -> statement.apply(second));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      T result = waiting.get();
      second.update("COMMIT");
      return result;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof SqlException refused ? refused : e;
    }
  }

  @Test
  void readCommittedUsesTheNewVersionsOfChangedRows() throws Exception {
    long changed =
        after(
            List.of("UPDATE counters SET n = 5 WHERE id = 9"),
            second -> second.update("UPDATE counters SET n = n + 10 WHERE id + 0 = 9"));
    assertThat(changed).isEqualTo(1);
    assertThat(n(9)).isEqualTo(15);

    int read =
        after(
            List.of("UPDATE counters SET n = 20 WHERE id = 9"),
            second ->
                second
                    .query("SELECT n FROM counters WHERE id + 0 = 9 FOR UPDATE")
                    .getFirst()
                    .getInt(0));
    assertThat(read).isEqualTo(20);

    long removed =
        after(
            List.of("UPDATE counters SET n = 21 WHERE id = 9"),
            second -> second.update("DELETE FROM counters WHERE id + 0 = 9 AND n = 20"));
    assertThat(removed).isZero();
  }

  @Test
  void rowThatTheStatementHasReadIsInsertedAgainAfterItsDelete() throws Exception {
    sql.update(
        """
        CREATE TABLE again (id int PRIMARY KEY, v int, u int UNIQUE, absent int UNIQUE,
          late int UNIQUE DEFERRABLE, span int4range, EXCLUDE USING gist (span WITH &&))
        """);
    sql.update("CREATE INDEX ON again (v)");
    for (String conflict :
        List.of(
            "ON CONFLICT (id) DO UPDATE SET v = excluded.v",
            "ON CONFLICT (u) DO UPDATE SET v = excluded.v",
            "ON CONFLICT (id) DO NOTHING",
            "WHERE id = 1")) {
      sql.update("DELETE FROM again");
      sql.update(
          "INSERT INTO again VALUES (1, 10, 1, NULL, 1, '[1,2)'), (2, 20, 2, NULL, 2, '[2,3)')");

      after(
          List.of("DELETE FROM again WHERE id = 1"),
          second -> second.update("INSERT INTO again SELECT * FROM again " + conflict));

      assertThat(sql.query("SELECT id FROM again WHERE v = 10")).as(conflict).hasSize(1);
      sql.query("SELECT bt_index_check('again_v_idx'), bt_index_check('again_u_key')");
    }
  }

  @Test
  void readCommittedFindsConcurrentlyInsertedRows() throws Exception {
    sql.update("CREATE TABLE named (id int PRIMARY KEY, name text UNIQUE, n int)");
    assertThatThrownBy(() ->
            after(
                List.of("INSERT INTO named VALUES (1, 'a', 1)"),
                second -> second.update("INSERT INTO named VALUES (2, 'a', 1)")))
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("23505"));
    for (String arbiter : List.of("name", "id")) {
      after(
          List.of("DELETE FROM named", "INSERT INTO named VALUES (4, 'b', 7)"),
          second ->
              second.update(
                  "INSERT INTO named VALUES (4, 'b', 1) ON CONFLICT (%s) DO UPDATE SET n = named.n + 1"
                      .formatted(arbiter)));
      assertThat(sql.query("SELECT n FROM named").getFirst().getInt(0)).isEqualTo(8);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"(SELECT id FROM taken FOR UPDATE)", "pick()"})
  void anAutocommitUpdateUsesTheRowVersionThatItsSubqueryLocked(String id) throws Exception {
    sql.update(
        """
        DROP TABLE IF EXISTS taken;
        CREATE TABLE taken (id int PRIMARY KEY, n int);
        INSERT INTO taken VALUES (1, 0);
        CREATE OR REPLACE FUNCTION pick() RETURNS int LANGUAGE sql AS 'SELECT id FROM taken FOR UPDATE'
        """);
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN; UPDATE taken SET n = 5 WHERE id = 1");
      second.update("SET default_transaction_isolation = 'read committed'");
      Future<Long> waiting =
          others.submit(() -> second.update("UPDATE taken SET n = n + 10 WHERE id = " + id));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      waiting.get();
    }
    assertThat(sql.query("SELECT n FROM taken").getFirst().getLong(0)).isEqualTo(15);
  }

  @Test
  void anUpsertOfManyRowsWaitsForADelete() throws Exception {
    sql.update(
        "CREATE TABLE wide (id int PRIMARY KEY, n int); INSERT INTO wide VALUES (1,0),(2,0),(3,0)");
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN; DELETE FROM wide WHERE id = 1");
      Future<Long> waiting =
          others.submit(() ->
              second.update(
                  """
                  BEGIN ISOLATION LEVEL READ COMMITTED;
                  INSERT INTO wide SELECT i, i FROM generate_series(1, 1010) i ON CONFLICT (id) DO UPDATE SET n = excluded.n;
                  COMMIT
                  """));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      waiting.get();
    }
    assertThat(sql.query("SELECT * FROM wide WHERE n = id")).hasSize(1010);
  }

  @Test
  void aVolatileFunctionSeesTheCommitItWaitedForAndItsCallerDoesNot() throws Exception {
    sql.update(
        """
        CREATE TABLE purses (id int PRIMARY KEY, n int);
        CREATE TABLE marks (id int PRIMARY KEY, n int);
        INSERT INTO purses VALUES (1, 0);
        INSERT INTO marks SELECT generate_series(1, 3000), 0;
        CREATE FUNCTION add_ten() RETURNS int LANGUAGE plpgsql AS $$ DECLARE v int; BEGIN
          PERFORM FROM purses WHERE id = 1 FOR UPDATE;
          SELECT sum(n) INTO v FROM purses;
          UPDATE purses SET n = v + 10 WHERE id = 1;
          RETURN 0;
        END $$
        """);
    var seen =
        after(
            List.of("UPDATE purses SET n = 5", "UPDATE marks SET n = 1 WHERE id = 3000"),
            second ->
                second.query(
                    "SELECT CASE id WHEN 1 THEN add_ten() ELSE n END FROM marks ORDER BY id"));

    assertThat(sql.query("SELECT n FROM purses").getFirst().getInt(0)).isEqualTo(15);
    assertThat(seen.getLast().getInt(0)).isZero();
  }

  @Test
  void aStableFunctionKeepsTheSnapshotOfACallerThatReadsNoTable() throws Exception {
    sql.update(
        """
        CREATE TABLE prices (id int PRIMARY KEY, n int);
        INSERT INTO prices VALUES (1, 1);
        CREATE FUNCTION price(int) RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM prices WHERE $1 > 0';
        CREATE FUNCTION locked_price() RETURNS int LANGUAGE sql AS 'SELECT n FROM prices FOR UPDATE'
        """);
    var seen =
        after(
            List.of("UPDATE prices SET n = 2"),
            second -> second.query("SELECT price(i), locked_price() FROM generate_series(1, 3) i"));

    assertThat(seen).extracting(row -> row.getInt(0)).containsExactly(1, 1, 1);
    assertThat(seen).extracting(row -> row.getInt(1)).containsExactly(2, 2, 2);
  }

  @Test
  void anUpsertWaitsHoweverManyUniqueKeysItsRowsHave() throws Exception {
    sql.update("CREATE TABLE keyed (id int PRIMARY KEY, a int UNIQUE, b int UNIQUE, n int)");
    String upsert =
        "INSERT INTO keyed SELECT i, i, i, 0 FROM generate_series(1, 400) i ON CONFLICT (id) DO UPDATE SET n = keyed.n + 1";
    sql.update(upsert);
    after(List.of("UPDATE keyed SET n = 5 WHERE id = 1"), second -> second.update(upsert));
    assertThat(sql.query("SELECT max(n) FROM keyed").getFirst().getInt(0)).isEqualTo(6);
  }

  @Test
  void aCascadeLocksItsChildren() throws Exception {
    sql.update(
        """
        CREATE TABLE shelves (id int PRIMARY KEY);
        CREATE TABLE books (id int PRIMARY KEY, shelf int REFERENCES shelves ON DELETE CASCADE);
        CREATE INDEX ON books (shelf);
        INSERT INTO shelves VALUES (1), (2);
        INSERT INTO books VALUES (1, 1)
        """);
    long moved =
        after(
            List.of("DELETE FROM shelves WHERE id = 1"),
            second -> second.update("UPDATE books SET shelf = 2"));
    assertThat(moved).isZero();
  }

  @Test
  void statementsOfOneMessageLockAsABlockDoes() {
    try (SqlSession first = sql.open()) {
      first.update("SET default_transaction_isolation = 'read committed'");
      first.update("DELETE FROM counters WHERE id = 17; BEGIN");
      assertThat(sql.query("SELECT id FROM counters WHERE id = 17 FOR UPDATE SKIP LOCKED"))
          .isEmpty();
      first.update("ROLLBACK");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ON CONFLICT (name) DO UPDATE SET id = 3"})
  void aWriteWaitsForAUniqueKeyThatIsBeingReleased(String conflict) throws Exception {
    sql.update("CREATE TABLE IF NOT EXISTS freed (id int PRIMARY KEY, name text UNIQUE)");
    for (String removal : List.of("DELETE FROM freed", "UPDATE freed SET name = 'b'")) {
      sql.update("DELETE FROM freed; INSERT INTO freed VALUES (1, 'a')");
      after(
          List.of(removal),
          second -> second.update("INSERT INTO freed VALUES (2, 'a') " + conflict));
      assertThat(sql.query("SELECT id FROM freed WHERE id = 2")).hasSize(1);
    }
  }

  @Test
  void onConflictDoNothingLocksNoRow() {
    try (SqlSession first = sql.open()) {
      first.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      first.update("INSERT INTO counters VALUES (18, 0) ON CONFLICT DO NOTHING");
      assertThat(sql.query("SELECT id FROM counters WHERE id = 18 FOR UPDATE SKIP LOCKED"))
          .hasSize(1);
      first.update("ROLLBACK");
    }
  }

  @Test
  void onConflictDoNothingSeesADeleteThatItWaitedFor() throws Exception {
    sql.update(
        """
        CREATE TABLE teams (id int PRIMARY KEY);
        CREATE TABLE todo (team int PRIMARY KEY);
        INSERT INTO teams VALUES (1);
        INSERT INTO todo VALUES (1)
        """);
    after(
        List.of("UPDATE teams SET id = id", "DELETE FROM todo"),
        second ->
            second.update(
                "INSERT INTO todo SELECT id FROM teams FOR UPDATE ON CONFLICT DO NOTHING"));
    assertThat(sql.query("SELECT * FROM todo")).hasSize(1);
  }

  @Test
  void aTriggerThatOnlyReadsSeesItsRowOnce() throws Exception {
    sql.update(
        """
        CREATE TABLE seats (id int PRIMARY KEY, hall int);
        CREATE TABLE turnstile (name text PRIMARY KEY);
        CREATE INDEX ON seats (hall);
        INSERT INTO seats VALUES (1, 1);
        CREATE FUNCTION one_seat() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          PERFORM FROM turnstile WHERE name = 'held here';
          ASSERT (SELECT count(*) FROM seats WHERE hall IN (7, 8)) = 1;
          RETURN NULL;
        END $$;
        CREATE TRIGGER one AFTER UPDATE ON seats FOR EACH ROW WHEN (new.hall = 8) EXECUTE FUNCTION one_seat()
        """);
    try (SqlSession first = sql.open()) {
      first.update("SET default_transaction_isolation = 'read committed'");
      Future<Long> checked;
      Future<Long> rival;
      try (Gate gate = CLUSTER.network().holdRequests(call -> call.mentions("held here"))) {
        checked = others.submit(() -> first.update("UPDATE seats SET hall = 8"));
        var _ = gate.next();
        rival = others.submit(() -> sql.update("UPDATE seats SET hall = 7"));
        CLUSTER.router().awaitBlocked(rival);
      }
      assertThat(checked.get()).isOne();
      assertThat(rival.get()).isOne();
    }
  }

  @Test
  void anOldIndexEntryOfADeletedRowIsNotCorruption() throws Exception {
    sql.update(
        """
        CREATE TABLE crates (id int PRIMARY KEY, bay int, n int);
        CREATE INDEX ON crates (bay);
        INSERT INTO crates VALUES (1, 1, 1);
        CREATE FUNCTION in_bay() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(n) FROM crates WHERE bay = 1';
        CREATE FUNCTION in_all() RETURNS bigint LANGUAGE sql AS 'SELECT sum(n) FROM crates'
        """);
    var row =
        after(
                List.of("UPDATE crates SET bay = 2"),
                second -> second.query("DELETE FROM crates RETURNING in_bay(), in_all() IS NULL"))
            .getFirst();

    assertThat(row.getLong(0)).isOne();
    assertThat(row.getBoolean(1)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ"})
  void aCursorReadsTheSnapshotOfItsDeclaration(String isolation) {
    int before = n(19);
    try (SqlSession first = sql.open()) {
      first.update("BEGIN ISOLATION LEVEL " + isolation);
      first.update("DECLARE early CURSOR FOR SELECT n FROM counters WHERE id = 19");
      sql.update("UPDATE counters SET n = n + 1 WHERE id = 19");
      assertThat(first.query("FETCH early").getFirst().getInt(0)).isEqualTo(before);
      first.update("COMMIT");
    }
  }

  @Test
  void aTriggersLockHidesNoUpdateHoweverManyRowsCameBefore() throws Exception {
    sql.update(
        """
        CREATE TABLE many (id int PRIMARY KEY, n int);
        INSERT INTO many SELECT generate_series(1, 13000), 0;
        CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          PERFORM FROM many WHERE id = new.id FOR UPDATE;
          RETURN new;
        END $$;
        CREATE TRIGGER held BEFORE UPDATE ON many FOR EACH ROW WHEN (new.id = 13000) EXECUTE FUNCTION hold()
        """);
    after(
        List.of("UPDATE many SET n = 5 WHERE id = 13000"),
        second -> second.update("UPDATE many SET n = n + 10"));
    assertThat(sql.query("SELECT max(n) FROM many").getFirst().getInt(0)).isEqualTo(15);
  }

  @Test
  void aCascadeWithManyChildrenHidesNoUpdate() throws Exception {
    sql.update(
        """
        CREATE TABLE hives (id int PRIMARY KEY);
        CREATE TABLE bees (id int PRIMARY KEY, hive int REFERENCES hives ON DELETE SET NULL, n int);
        CREATE INDEX ON bees (hive);
        INSERT INTO hives VALUES (1);
        INSERT INTO bees SELECT generate_series(1, 13000), 1, 0;
        CREATE FUNCTION hold_bee() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          PERFORM FROM bees WHERE id = new.id FOR UPDATE;
          RETURN new;
        END $$;
        CREATE TRIGGER held BEFORE UPDATE ON bees FOR EACH ROW WHEN (new.id = 13000) EXECUTE FUNCTION hold_bee()
        """);
    after(
        List.of("UPDATE bees SET n = 5 WHERE id = 13000"),
        second -> second.update("DELETE FROM hives"));
    assertThat(sql.query("SELECT FROM bees WHERE hive IS NOT NULL")).isEmpty();
    assertThat(sql.query("SELECT max(n) FROM bees").getFirst().getInt(0)).isEqualTo(5);
  }
}
