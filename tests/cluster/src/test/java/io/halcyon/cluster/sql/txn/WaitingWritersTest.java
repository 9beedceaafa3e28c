package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two transactions that want the same unique key, and `READ COMMITTED` transactions beside other
/// writers.
@Tag("slow")
@Timeout(120)
class WaitingWritersTest {
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final String REPEATABLE_READ = "BEGIN ISOLATION LEVEL REPEATABLE READ; ";
  private static final String SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE; ";
  private static final String SNAPSHOT = "TABLE unrelated";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE unrelated (n int);
          CREATE TABLE member (id int PRIMARY KEY, nick text UNIQUE, mail text, desk int, n int DEFAULT 0);
          CREATE UNIQUE INDEX ON member (lower(mail));
          CREATE UNIQUE INDEX ON member (desk) WHERE desk > 0;
          CREATE TABLE seat (id int PRIMARY KEY, place int UNIQUE INITIALLY DEFERRED);
          CREATE TABLE team (id int PRIMARY KEY);
          CREATE TABLE player (id int PRIMARY KEY, team int REFERENCES team);
          CREATE TABLE fan (id int PRIMARY KEY, team int REFERENCES team ON DELETE CASCADE, n int);
          CREATE INDEX ON fan (team);
          CREATE TABLE stay (room int, nights int4range, EXCLUDE USING gist (room WITH =, nights WITH &&));
          CREATE TABLE counter (id int PRIMARY KEY, n int);
          CREATE TABLE plain (id int PRIMARY KEY, n int)
          """);
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok(
        """
        DO $$ BEGIN
          DELETE FROM member; DELETE FROM seat; DELETE FROM player; DELETE FROM team; DELETE FROM stay;
          INSERT INTO member (id) VALUES (9); INSERT INTO team VALUES (1), (2);
        END $$
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
    first.close();
    second.close();
  }

  /// Returns the result of the second session's statement, which must wait for the first to end.
  private String after(String end, String statement) throws Exception {
    CompletableFuture<String> waiting = second.startWaiting(statement);
    first.ok(end);
    return waiting.get();
  }

  static Stream<Arguments> rivals() {
    return Stream.of(SERIALIZABLE, REPEATABLE_READ, READ_COMMITTED, "")
        .flatMap(begin ->
            Stream.of(
                    "INSERT INTO member (id) VALUES (1)",
                    "INSERT INTO member (id, mail) VALUES (2, 'A@B')",
                    "INSERT INTO member (id, desk) SELECT i, i FROM generate_series(2, 8) i",
                    "UPDATE member SET nick = 'kim' WHERE id = 9")
                .map(statement -> Arguments.of(begin, statement)));
  }

  @ParameterizedTest
  @MethodSource("rivals")
  void theSecondToWantAKeyWaitsForTheOutcomeOfTheFirst(String begin, String statement)
      throws Exception {
    for (String end : new String[] {"ROLLBACK", "COMMIT"}) {
      second.ok(begin + SNAPSHOT);
      first.ok(
          (begin.isEmpty() ? SERIALIZABLE : begin)
              + "INSERT INTO member VALUES (1, 'kim', 'a@b', 7)");
      if (end.equals("COMMIT")) {
        assertThat(after(end, statement)).isEqualTo("!23505");
      } else {
        assertThat(after(end, statement)).doesNotStartWith("!");
        second.ok("COMMIT");
        second.ok("DELETE FROM member; INSERT INTO member (id) VALUES (9)");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SERIALIZABLE, NOTHING, 0, 0",
    "SERIALIZABLE, UPDATE SET n = member.n + 1, 1, 1",
    "READ COMMITTED, NOTHING, 0, 0",
    "READ COMMITTED, UPDATE SET n = member.n + 1, 1, 1",
    "REPEATABLE READ, NOTHING, !40001, 0",
    "REPEATABLE READ, UPDATE SET n = member.n + 1, !40001, 0"
  })
  void anUpsertWaitsForAnInsert(String level, String action, String result, String n)
      throws Exception {
    for (String arbiter : new String[] {"id", "nick"}) {
      String insert = "INSERT INTO member VALUES (1, 'kim')";
      first.ok("DELETE FROM member");
      // A snapshot that has not read the table could still come to include the row.
      second.ok(
          "BEGIN ISOLATION LEVEL %s; %s"
              .formatted(level, level.startsWith("REPEATABLE") ? "TABLE member" : SNAPSHOT));
      first.ok(SERIALIZABLE + insert);
      assertThat(after("COMMIT", "%s ON CONFLICT (%s) DO %s".formatted(insert, arbiter, action)))
          .isEqualTo(result);
      second.ok("COMMIT");
      assertThat(first.run("SELECT n FROM member")).isEqualTo(n);
    }
  }

  /// These take no lock, and meet the holder in their commit.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE counter SET n = 2 WHERE id = 1",
        "UPDATE counter SET n = n + 1 WHERE id = 1",
        "INSERT INTO counter VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = 2",
        "DELETE FROM counter WHERE id = 1"
      })
  void anAutocommitStatementNamesItsBlocker(String statement) throws Exception {
    int pid = Integer.parseInt(second.run("SELECT pg_backend_pid()"));
    first.ok("INSERT INTO counter VALUES (1, 0) ON CONFLICT DO NOTHING");
    CLUSTER.router().awaitCatalogLease("halcyon");
    first.ok("BEGIN; UPDATE counter SET n = 1 WHERE id = 1");
    CompletableFuture<String> waiting = second.start(statement);
    CLUSTER.router().awaitBlocked(pid);

    assertThat(first.run("SELECT pg_blocking_pids(" + pid + ")"))
        .isEqualTo(first.run("SELECT ARRAY[pg_backend_pid()]"));
    first.ok("COMMIT");
    assertThat(waiting.get()).isEqualTo("1");
  }

  @Test
  void aDuplicateLeavesARepeatableReadSnapshotAsItWas() throws Exception {
    second.ok(REPEATABLE_READ + "TABLE member; SAVEPOINT s");
    first.ok(SERIALIZABLE + "INSERT INTO member VALUES (1)");
    assertThat(after("COMMIT", "INSERT INTO member VALUES (1)")).isEqualTo("!23505");
    second.ok("ROLLBACK TO s; INSERT INTO member VALUES (2)");
    assertThat(second.run("SELECT id FROM member ORDER BY id")).isEqualTo("2 9");
    second.ok("COMMIT");
  }

  @ParameterizedTest
  @ValueSource(strings = {SERIALIZABLE, REPEATABLE_READ, READ_COMMITTED})
  void aDeferredKeyIsWaitedForAtItsCheck(String begin) throws Exception {
    first.ok(begin + "INSERT INTO seat VALUES (1, 5)");
    second.ok(begin + "INSERT INTO seat VALUES (2, 5)");
    assertThat(after("COMMIT", "COMMIT")).isEqualTo("!23505");
  }

  @ParameterizedTest
  @ValueSource(strings = {SERIALIZABLE, REPEATABLE_READ, READ_COMMITTED, ""})
  void nobodyWaitsForALockThatChangesNoResult(String begin) {
    first.ok(
        READ_COMMITTED
            + "INSERT INTO member VALUES (1); SELECT FROM member WHERE id = 9 FOR UPDATE");
    second.ok("SET lock_timeout = '20s'; " + begin);
    assertThat(second.run("UPDATE member SET n = 1 WHERE id = 1")).isEqualTo("0");
    assertThat(second.run("DELETE FROM member WHERE id = 1")).isEqualTo("0");
    assertThat(second.run("SELECT id FROM member WHERE id = 1 FOR UPDATE NOWAIT")).isEmpty();
    assertThat(second.run("INSERT INTO member VALUES (9) ON CONFLICT DO NOTHING")).isEqualTo("0");
  }

  @Test
  void readCommittedRemovesAParentWhileOtherChildrenChange() throws Exception {
    first.ok("INSERT INTO fan VALUES (1, 1, 0)");
    first.ok(READ_COMMITTED + "UPDATE fan SET n = 1");
    second.ok(READ_COMMITTED);
    assertThat(after("COMMIT", "DELETE FROM team WHERE id = 1")).isEqualTo("1");
    first.ok("INSERT INTO player VALUES (1, 2)");
    first.ok("TABLE team");
    second.ok("COMMIT");
    assertThat(first.run("TABLE fan")).isEmpty();
  }

  @Test
  void readCommittedBooksWhileItsNeighbourIsRemoved() {
    first.ok("INSERT INTO stay VALUES (1, '[1,3)')");
    second.ok(READ_COMMITTED + "INSERT INTO stay VALUES (1, '[5,8)')");
    first.ok("DELETE FROM stay");
    second.ok("COMMIT");
  }

  @ParameterizedTest
  @CsvSource({"'', !23P01", "ON CONFLICT DO NOTHING, 0"})
  void aSingleReadCommittedBookingWaitsForItsRival(String conflict, String result)
      throws Exception {
    first.ok(READ_COMMITTED + "INSERT INTO stay VALUES (1, '[1,6)')");
    second.ok("SET default_transaction_isolation = 'read committed'");
    assertThat(after("COMMIT", "INSERT INTO stay VALUES (1, '[5,8)') " + conflict))
        .isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE member SET n = 6 WHERE n = 5 RETURNING id",
        "SELECT id FROM member WHERE n = 5 FOR UPDATE"
      })
  void readCommittedFindsARowWhoseKeysWereReused(String statement) throws Exception {
    first.ok("INSERT INTO member (id, n) VALUES (2, 5), (3, 0)");
    first.ok(READ_COMMITTED + "SELECT FROM member WHERE id = 2 FOR UPDATE");
    second.ok(READ_COMMITTED);
    assertThat(
            after(
                "DELETE FROM member WHERE id = 3; UPDATE member SET id = 3 WHERE id = 2; COMMIT",
                statement))
        .isEqualTo("3");
    second.ok("COMMIT");
  }

  @Test
  void readCommittedWaitsForTheLastOfManyRows() throws Exception {
    first.ok(READ_COMMITTED + "INSERT INTO plain SELECT generate_series(1, 11000), 0");
    second.ok(READ_COMMITTED);
    assertThat(after("COMMIT", "INSERT INTO plain SELECT generate_series(11000, 13000), 0"))
        .isEqualTo("!23505");
    second.ok("ROLLBACK; " + READ_COMMITTED);
    first.ok(READ_COMMITTED + "UPDATE plain SET n = 5 WHERE id = 11000");
    assertThat(after("COMMIT", "UPDATE plain SET n = n + 1")).isEqualTo("11000");
    second.ok("COMMIT");
    assertThat(first.run("SELECT max(n) FROM plain")).isEqualTo("6");
  }
}
