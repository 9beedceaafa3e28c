package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A serializable transaction fails only if a result that its client has received would differ.
@Timeout(240)
class ReplayTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static final String CLERK = "replay_clerk";

  private final SqlClient sql = CLUSTER.sql();
  private long replaysBefore;

  @BeforeAll
  static void makeTables() {
    CLUSTER
        .sql()
        .update(
            """
            CREATE TABLE notes (id serial PRIMARY KEY, topic int, n int);
            CREATE TABLE totals (id int PRIMARY KEY, name text UNIQUE, n int);
            CREATE TABLE wide (id int PRIMARY KEY, bucket int, amount float8);
            INSERT INTO wide SELECT i, i %% 40, 1.0 / i FROM generate_series(1, 5000) i;
            CREATE USER %1$s;
            GRANT SELECT, INSERT ON notes TO %1$s;
            GRANT SELECT, UPDATE ON totals TO %1$s
            """
                .formatted(CLERK));
  }

  @BeforeEach
  void fill() {
    sql.update(
        """
        DELETE FROM notes; DELETE FROM totals;
        INSERT INTO totals VALUES (1, 'a', 0), (2, 'b', 0)
        """);
    replaysBefore = 0;
    replaysBefore = replays();
  }

  private long number(String query) {
    return sql.query(query).getFirst().getLong(0);
  }

  private long replays() {
    return number("SELECT replays FROM halcyon_stat_replays WHERE datname = current_database()")
        - replaysBefore;
  }

  /// Writes to `notes` and reads all tables, so that a transaction that has scanned `notes` can
  /// commit neither before nor after this one.
  private void interfere() {
    sql.update(
        """
        INSERT INTO notes (topic) VALUES (-1);
        SELECT count(*) FROM notes; SELECT count(*) FROM totals
        """);
  }

  private static Connection connect(String user) throws SQLException {
    Connection connection = DriverManager.getConnection(CLUSTER.jdbcUrl(user));
    connection.setAutoCommit(false);
    return connection;
  }

  private static long ask(Connection connection, String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      assertThat(rows.next()).isTrue();
      return rows.getLong(1);
    }
  }

  private static int update(Connection connection, String change) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.executeUpdate(change);
    }
  }

  @Test
  void theVictimOfADeadlockRunsAgainWithoutItsLocks() throws Exception {
    sql.update(
        "CREATE TABLE fees (id int PRIMARY KEY, n int) WITH (cached = on); INSERT INTO fees VALUES (1, 0)");
    try (JdbcSession holder = new JdbcSession(CLUSTER.jdbcUrl("halcyon"));
        JdbcSession victim = new JdbcSession(CLUSTER.jdbcUrl("halcyon"))) {
      holder.ok("BEGIN; UPDATE fees SET n = n + 10");
      CompletableFuture<String> waiting =
          victim.startWaiting(
              """
              DO $$ BEGIN
                UPDATE totals SET n = n + 1 WHERE id = 1; UPDATE fees SET n = n + 1;
              END $$
              """);
      holder.ok("UPDATE totals SET n = n + 10 WHERE id = 1; COMMIT");

      assertThat(waiting.get()).doesNotStartWith("!");
      assertThat(number("SELECT n FROM totals JOIN fees USING (id, n)")).isEqualTo(11);
    }
  }

  @Test
  void transactionsOnSeparateRowsOfAScannedTableBothCommit() {
    try (SqlSession session = sql.open()) {
      session.update("BEGIN");
      session.update("INSERT INTO notes (topic) VALUES ($1)", 1);
      assertThat(session.query("SELECT topic FROM notes WHERE topic = $1", 1)).hasSize(1);
      interfere();
      session.update("COMMIT");

      assertThat(number("SELECT count(*) FROM notes WHERE topic = 1")).isOne();
    }
    assertThat(replays()).isPositive();
  }

  @Test
  void writeSkewStillFails() {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      for (SqlSession each : List.of(first, second)) {
        each.update("BEGIN");
        assertThat(each.query("SELECT id FROM notes WHERE topic = 1")).isEmpty();
        each.update("INSERT INTO notes (topic) VALUES (1)");
      }
      first.update("COMMIT");
      assertThatThrownBy(() -> second.update("COMMIT"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
    }
    assertThat(number("SELECT count(*) FROM notes")).isEqualTo(1);
  }

  @Test
  void aBatchAndAnOpenCursorSurviveAConflictInTheMiddle() throws SQLException {
    try (Connection connection = connect("halcyon");
        Statement reading = connection.createStatement();
        PreparedStatement insert =
            connection.prepareStatement(
                "INSERT INTO notes (topic) VALUES (?)", new String[] {"id"})) {
      for (int topic = 0; topic < 50; topic++) {
        insert.setInt(1, topic);
        insert.addBatch();
      }
      insert.executeBatch();
      long keys = 0;
      for (ResultSet generated = insert.getGeneratedKeys(); generated.next(); ) {
        keys += generated.getLong(1);
      }
      reading.setFetchSize(700);
      ResultSet cursor = reading.executeQuery("SELECT id FROM wide ORDER BY id");
      ask(connection, "SELECT length(name) FROM totals WHERE id = 1");
      int expected = 1;
      for (; cursor.next(); expected++) {
        assertThat(cursor.getInt(1)).isEqualTo(expected);
        if (expected == 1000) {
          sql.update("UPDATE totals SET n = n + 10");
          assertThat(update(connection, "UPDATE totals SET n = n + 1 WHERE id = 1")).isEqualTo(1);
          assertThat(replays()).isPositive();
        }
      }
      connection.commit();

      assertThat(expected).isEqualTo(5001);
      assertThat(number("SELECT sum(id) FROM notes")).isEqualTo(keys);
      assertThat(number("SELECT n FROM totals WHERE id = 1")).isEqualTo(11);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM wide",
        "SELECT id FROM wide WHERE bucket = 3 LIMIT 5",
        "SELECT bucket, sum(amount) FROM wide GROUP BY bucket",
        "SELECT sum(amount), string_agg(id::text, ',') FROM wide",
        "SELECT DISTINCT bucket FROM wide",
        "SELECT id FROM wide ORDER BY bucket LIMIT 300",
        "SELECT a.id, b.id FROM wide a JOIN wide b ON b.id = a.bucket"
      })
  void aResultWithoutADefinedOrderComesOutTheSame(String query) {
    try (SqlSession session = sql.open()) {
      for (int round = 0; round < 3; round++) {
        session.update("BEGIN; INSERT INTO notes (topic) SELECT count(*) FROM notes");
        session.query(query);
        interfere();
        session.update("COMMIT");
      }
    }
    assertThat(replays()).isGreaterThanOrEqualTo(3);
  }

  @Test
  void locksAreHeldThroughAReplay() throws Exception {
    try (ExecutorService others = Executors.newCachedThreadPool();
        SqlSession holder = sql.open()) {
      holder.update("BEGIN; SELECT pg_advisory_xact_lock(7)");
      holder.query("SELECT FROM totals WHERE id = 2 FOR UPDATE");
      holder.query("SELECT name FROM totals WHERE id = 1");
      List<Future<Long>> waiters =
          List.of(
              others.submit(() -> number("SELECT n FROM totals WHERE id = 2 FOR UPDATE")),
              others.submit(() -> sql.query("SELECT pg_advisory_xact_lock(7)").size() + 4L));
      while (number("SELECT count(DISTINCT pid) FROM pg_locks WHERE NOT granted") < 2) {
        assertThat(waiters).noneMatch(Future::isDone);
      }
      sql.update("UPDATE totals SET n = 10 WHERE id = 1");

      holder.update("UPDATE totals SET n = n + 1 WHERE id = 1");
      assertThat(replays()).isPositive();
      holder.update("UPDATE totals SET n = 5 WHERE id = 2");
      assertThat(waiters).noneMatch(Future::isDone);
      holder.update("COMMIT");

      for (Future<Long> waiter : waiters) {
        assertThat(waiter.get()).isEqualTo(5);
      }
    }
  }

  @Test
  void aTransactionWhoseReplayHasFailedCannotContinueFromASavepoint() throws SQLException {
    try (Connection connection = connect("halcyon")) {
      update(connection, "INSERT INTO notes (topic) VALUES (1); SAVEPOINT early");
      ask(connection, "SELECT n FROM totals WHERE id = 1");
      update(connection, "INSERT INTO notes (topic) VALUES (2); SAVEPOINT late");
      sql.update("UPDATE totals SET n = 10 WHERE id = 1");

      assertThatThrownBy(() -> update(connection, "UPDATE totals SET n = 1 WHERE id = 1"))
          .hasFieldOrPropertyWithValue("SQLState", "40001")
          .hasMessageContaining(
              "a replay changed the result of SELECT n FROM totals WHERE id = $1");
      update(connection, "ROLLBACK TO late; RELEASE late");
      assertThatThrownBy(() -> update(connection, "INSERT INTO notes (topic) VALUES (3)"))
          .hasFieldOrPropertyWithValue("SQLState", "40001");
      // The failed transaction holds no lock.
      sql.update("UPDATE totals SET n = 20 WHERE id = 1");
      update(connection, "ROLLBACK TO early");
      assertThatThrownBy(connection::commit).hasFieldOrPropertyWithValue("SQLState", "40001");
      assertThat(ask(connection, "SELECT count(*) FROM notes")).isZero();
    }
  }

  /// The replay has to lock a row that `ROLLBACK TO` had released, and that an idle session now
  /// holds.
  @ParameterizedTest
  @CsvSource({
    "RESET lock_timeout, FOR UPDATE NOWAIT, its replay failed",
    "RESET lock_timeout, FOR UPDATE SKIP LOCKED, its replay failed",
    "SET LOCAL lock_timeout = 100, FOR UPDATE, its replay failed",
    "SET LOCAL statement_timeout = 2000, FOR UPDATE, its replay exceeded statement_timeout"
  })
  void aReplayWaitsNoLongerThanItsStatementAndThenGivesASerializationFailure(
      String setting, String clause, String reason) throws SQLException {
    try (Connection replayed = connect("halcyon");
        Connection idle = connect("halcyon")) {
      ask(replayed, "SELECT length(name) FROM totals WHERE id = 2");
      update(replayed, "SAVEPOINT s; UPDATE totals SET n = 9 WHERE id = 1; ROLLBACK TO s");
      update(idle, "UPDATE totals SET n = 2 WHERE id = 1");
      sql.update("UPDATE totals SET n = 5 WHERE id = 2");
      update(replayed, setting);

      assertThatThrownBy(() -> ask(replayed, "SELECT id FROM totals WHERE id = 2 " + clause))
          .hasFieldOrPropertyWithValue("SQLState", "40001")
          .hasMessageContaining(reason);
    }
  }

  /// `NOWAIT` fails only if a row matches, so its error is a read of that row.
  @Test
  void aTransactionWithAnInterruptedStatementIsNotReplayed() throws SQLException {
    try (Connection connection = connect("halcyon");
        Connection holder = connect("halcyon")) {
      ask(holder, "SELECT n FROM totals WHERE id = 1 FOR UPDATE");
      update(connection, "INSERT INTO wide SELECT -1, count(*) FROM notes; SAVEPOINT s");
      assertThatThrownBy(
              () -> ask(connection, "SELECT id FROM totals WHERE n = 0 FOR UPDATE NOWAIT"))
          .hasFieldOrPropertyWithValue("SQLState", "55P03");
      update(connection, "ROLLBACK TO s");
      holder.rollback();
      sql.update("UPDATE totals SET n = 1; SELECT FROM wide WHERE id = -1");

      assertThatThrownBy(connection::commit)
          .hasFieldOrPropertyWithValue("SQLState", "40001")
          .hasMessageContaining("a statement was interrupted");
    }
  }

  @Test
  @Tag("slow")
  void manySessionsOfAPlainRoleNeverFail() throws Exception {
    int sessions = 12;
    long rounds = 3;
    CyclicBarrier scanned = new CyclicBarrier(sessions);
    List<Future<?>> running = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(sessions)) {
      for (int i = 0; i < sessions; i++) {
        int topic = i;
        running.add(
            threads.submit(() -> {
              try (Connection connection = connect(CLERK)) {
                for (int round = 1; round <= rounds; round++) {
                  update(connection, "INSERT INTO notes (topic) VALUES (" + topic + ")");
                  assertThat(ask(connection, "SELECT count(*) FROM notes WHERE topic = " + topic))
                      .isEqualTo(round);
                  // All scan the table before the first commits.
                  scanned.await();
                  if (topic % 2 == 0) {
                    update(connection, "UPDATE totals SET n = n + 1 WHERE name = 'a'");
                  }
                  connection.commit();
                }
              }
              return null;
            }));
      }
      for (Future<?> each : running) {
        each.get();
      }
    }
    assertThat(number("SELECT count(*) FROM notes")).isEqualTo(sessions * rounds);
    assertThat(number("SELECT n FROM totals WHERE id = 1")).isEqualTo(sessions * rounds / 2);
  }
}
