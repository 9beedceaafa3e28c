package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which rows a statement locks, in which mode and for how long. All of it holds for PostgreSQL,
/// which `-Dhalcyon.differential.postgres=PORT` asks instead.
@Timeout(120)
@Tag("release")
class LockModesTest {
  private static final String RC = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final List<String> ISOLATIONS =
      List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");
  private static final List<String> MODES =
      List.of("KEY SHARE", "SHARE", "NO KEY UPDATE", "UPDATE");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static String url;
  private static JdbcSession one;
  private static JdbcSession two;

  @BeforeAll
  static void setUp() throws Exception {
    Integer postgres = Integer.getInteger("halcyon.differential.postgres");
    url =
        postgres == null
            ? CLUSTER.jdbcUrl("halcyon")
            : Jdbc.databaseUrl("127.0.0.1:" + postgres, "postgres", "user=postgres");
    one = new JdbcSession(url);
    two = new JdbcSession(url);
    one.ok(
        """
        DROP TABLE IF EXISTS sale, shop, town CASCADE;
        CREATE TABLE town (id int PRIMARY KEY, open bool);
        CREATE TABLE shop (id int PRIMARY KEY, code int UNIQUE, town int, visits int);
        CREATE TABLE sale (id int PRIMARY KEY, shop int REFERENCES shop, code int REFERENCES shop (code));
        CREATE INDEX ON sale (shop); CREATE INDEX ON sale (code);
        CREATE VIEW busy AS SELECT town, visits + 1 AS n FROM shop;
        INSERT INTO town VALUES (0, true), (1, false)
        """);
  }

  @AfterAll
  static void stop() throws SQLException {
    one.close();
    two.close();
  }

  @BeforeEach
  void fill() {
    one.ok("DELETE FROM sale; DELETE FROM shop");
    one.ok("INSERT INTO shop SELECT i, i * 10, i % 2, i FROM generate_series(1, 6) i");
    awaitReleased();
  }

  @AfterEach
  void end() {
    one.ok("ROLLBACK; RESET ALL; SELECT pg_advisory_unlock_all()");
    two.ok("ROLLBACK; RESET ALL; SELECT pg_advisory_unlock_all()");
  }

  /// A transaction's locks go shortly after its end is acknowledged; those of a savepoint before.
  private static void awaitReleased() {
    two.ok(RC + "SAVEPOINT s; SELECT FROM shop FOR UPDATE; ROLLBACK TO s; ROLLBACK");
  }

  /// Returns the shops that cannot be locked in a mode.
  private static String locked(String mode) {
    String ids =
        two.run(
            RC
                + "SAVEPOINT s; SELECT id FROM shop EXCEPT SELECT * FROM (SELECT id FROM shop FOR %s SKIP LOCKED) f ORDER BY 1"
                    .formatted(mode));
    two.ok("ROLLBACK TO s; ROLLBACK");
    return ids;
  }

  /// Returns for each mode, the weakest first, whether shop 1 can be locked so: `-`, or `x`.
  private static String conflicts() {
    return String.join(
        "", MODES.stream().map(mode -> locked(mode).equals("1") ? "x" : "-").toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT FROM shop WHERE id = 1 FOR KEY SHARE                            | ---x
          SELECT FROM shop WHERE id = 1 FOR SHARE                                | --xx
          SELECT FROM shop WHERE id = 1 FOR NO KEY UPDATE                        | -xxx
          SELECT FROM shop WHERE id = 1 FOR UPDATE                               | xxxx
          SELECT FROM shop WHERE visits = 1 FOR KEY SHARE FOR NO KEY UPDATE      | -xxx
          UPDATE shop SET visits = 9 WHERE id = 1                                | -xxx
          UPDATE shop SET id = id, code = 10 WHERE visits = 1                    | -xxx
          UPDATE shop SET code = 11 WHERE id = 1                                 | xxxx
          UPDATE shop SET id = 11 WHERE visits = 1                               | xxxx
          DELETE FROM shop WHERE visits = 1                                      | xxxx
          INSERT INTO shop VALUES (1) ON CONFLICT (id) DO UPDATE SET visits = 0  | -xxx
          MERGE INTO shop USING (VALUES (1)) v (i) ON id = i WHEN MATCHED THEN DELETE | xxxx
          INSERT INTO sale VALUES (1, 1)                                         | ---x
          INSERT INTO sale VALUES (1, NULL, 10)                                  | ---x
          UPDATE shop SET visits = 0 WHERE id = 1 AND visits > 5                 | ----
          SAVEPOINT a; DELETE FROM shop WHERE id = 1; ROLLBACK TO a              | ----
          INSERT INTO sale VALUES (1, 1); SAVEPOINT a; SELECT FROM shop FOR UPDATE; SAVEPOINT b; RELEASE b; ROLLBACK TO a | ---x
          SAVEPOINT a; SELECT FROM shop WHERE id = 1 FOR SHARE; RELEASE a        | --xx
          DO $$ BEGIN DELETE FROM shop; PERFORM 1 / 0; EXCEPTION WHEN others THEN NULL; END $$ | ----
          """)
  void aStatementTakesTheModeThatPostgresqlDoes(String statements, String conflicts) {
    for (String isolation : ISOLATIONS) {
      one.ok("BEGIN ISOLATION LEVEL " + isolation + "; SAVEPOINT whole; " + statements);
      assertThat(conflicts()).as(isolation).isEqualTo(conflicts);
      one.ok("ROLLBACK TO whole; ROLLBACK");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT FROM shop ORDER BY -visits LIMIT 2 FOR UPDATE                                         | 5 6
          SELECT FROM shop ORDER BY id LIMIT 1 OFFSET 1 FOR UPDATE                                     | 1 2
          SELECT FROM shop WHERE id IN (2, 3, 4) ORDER BY visits + 0 DESC LIMIT 1 FOR UPDATE           | 4
          SELECT FROM shop s JOIN town t ON t.id = s.town WHERE t.open FOR UPDATE OF s                 | 2 4 6
          SELECT FROM shop s JOIN town t ON t.id = s.town WHERE open ORDER BY s.id LIMIT 1 FOR UPDATE SKIP LOCKED | 2
          SELECT FROM busy JOIN town t ON t.id = town WHERE open ORDER BY n DESC LIMIT 1 FOR UPDATE OF busy | 6
          SELECT FROM shop s LEFT JOIN sale ON shop = s.id WHERE coalesce(shop, s.id) = 3 FOR UPDATE OF s NOWAIT | 3
          SELECT FROM shop a JOIN shop b ON b.id = a.id + 4 FOR UPDATE                                 | 1 2 5 6
          SELECT FROM shop WHERE EXISTS (SELECT FROM town t WHERE t.id = shop.town AND NOT open) FOR UPDATE | 1 3 5
          SELECT FROM town t, LATERAL (SELECT FROM shop WHERE town = t.id ORDER BY -id LIMIT 1 FOR UPDATE) s | 5 6
          WITH w AS (SELECT id FROM shop ORDER BY -id LIMIT 1 FOR UPDATE SKIP LOCKED) UPDATE shop SET visits = 0 FROM w WHERE shop.id = w.id | 6
          DELETE FROM shop WHERE id IN (SELECT id FROM shop ORDER BY -id LIMIT 2 FOR UPDATE SKIP LOCKED) | 5 6
          UPDATE shop SET visits = 0 FROM town t WHERE t.id = town AND open                            | 2 4 6
          DELETE FROM shop USING town t WHERE t.id + 5 = visits                                        | 5 6
          DECLARE c CURSOR FOR SELECT id FROM shop ORDER BY id FOR UPDATE; FETCH 2 c                   | 1 2
          DECLARE c CURSOR FOR SELECT * FROM shop ORDER BY id FOR UPDATE; FETCH c; UPDATE shop SET visits = 0 WHERE id = 2; FETCH c | 1 2 3
          """)
  void aStatementLocksOnlyTheRowsThatItReturnsOrChanges(String statements, String ids) {
    for (String isolation : ISOLATIONS) {
      one.ok("BEGIN ISOLATION LEVEL " + isolation + "; SAVEPOINT whole; " + statements);
      assertThat(locked("UPDATE")).as(isolation).isEqualTo(ids);
      one.ok("ROLLBACK TO whole; ROLLBACK");
    }
  }

  @Test
  void skippedRowsAreReplacedAndUnreturnedRowsCauseNoLockError() {
    one.ok(RC + "SELECT FROM shop WHERE id IN (1, 6) FOR UPDATE");
    String open = "SELECT s.id FROM shop s JOIN town t ON t.id = town WHERE open ORDER BY -s.id ";
    assertThat(two.run(RC + open + "LIMIT 1 FOR UPDATE OF s SKIP LOCKED")).isEqualTo("4");
    assertThat(two.run("SELECT id FROM shop WHERE id = 1 AND visits = 2 FOR UPDATE NOWAIT"))
        .isEmpty();
    assertThat(two.run(open + "LIMIT 1 FOR UPDATE OF s NOWAIT")).isEqualTo("!55P03");
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
  void anAbsentRowIsNotLocked(String isolation) {
    one.ok("BEGIN ISOLATION LEVEL " + isolation + "; SELECT FROM shop WHERE id = 7 FOR UPDATE");
    assertThat(two.run("INSERT INTO shop VALUES (7)")).isEqualTo("1");
    one.ok("COMMIT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          INSERT INTO sale VALUES (1, 1)                  | UPDATE shop SET visits = 0 WHERE id = 1 | 1
          INSERT INTO sale VALUES (1, NULL, 10)           | UPDATE shop SET visits = visits + 1     | 6
          INSERT INTO sale VALUES (1, 1)                  | DELETE FROM shop WHERE id = 1           | !55P03
          INSERT INTO sale VALUES (1, NULL, 10)           | UPDATE shop SET code = 0 WHERE id = 1   | !55P03
          SELECT FROM shop WHERE id = 1 FOR SHARE         | UPDATE shop SET visits = 0 WHERE id = 1 | !55P03
          SELECT FROM shop WHERE id = 1 FOR UPDATE        | INSERT INTO sale VALUES (1, 1)          | !55P03
          UPDATE shop SET visits = 0 WHERE id = 1         | INSERT INTO sale VALUES (1, 1, 10)      | 1
          """)
  void autocommitStatementsWaitForJustTheLocksThatConflict(
      String holding, String statement, String answer) {
    one.ok(RC + holding);
    two.ok("SET lock_timeout = " + (answer.startsWith("!") ? 50 : 20_000));
    assertThat(two.run(statement)).isEqualTo(answer);
    one.ok("COMMIT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          UPDATE shop SET id = 9 WHERE id = 2 ; UPDATE shop SET visits = 0 WHERE town = 0 RETURNING code + id ; 29 44 66
          UPDATE shop SET id = 9 WHERE id = 2 ; UPDATE shop SET visits = 0 WHERE id = 2 ; 0
          UPDATE shop SET id = id + 10 & UPDATE shop SET id = id - 9 ; DELETE FROM shop WHERE code = 20 RETURNING id ; 3
          UPDATE shop SET id = 0 WHERE id = 1 & UPDATE shop SET id = 1 WHERE id = 2 & UPDATE shop SET id = 2 WHERE id = 0 ; SELECT id FROM shop WHERE visits = 1 FOR UPDATE ; 2
          UPDATE shop SET id = 9 WHERE id = 2 & DELETE FROM shop WHERE id = 9 ; UPDATE shop SET visits = 0 ; 5
          UPDATE shop SET town = 1 WHERE id = 2 ; SELECT s.id FROM shop s JOIN town t ON t.id = town WHERE open ORDER BY 1 LIMIT 1 FOR UPDATE OF s ; 4
          UPDATE shop SET visits = 50 WHERE id = 2 ; SELECT n FROM busy JOIN town t ON t.id = town WHERE open ORDER BY n LIMIT 1 FOR SHARE OF busy ; 51
          UPDATE shop SET visits = 50 WHERE id = 2 ; UPDATE shop SET visits = visits + 1 FROM town t WHERE t.id = town AND code = 20 RETURNING visits ; 51
          UPDATE shop SET visits = 50 WHERE id < 3 ; UPDATE shop SET visits = (SELECT visits FROM shop WHERE id = 2) WHERE id = 1 RETURNING visits ; 2
          DELETE FROM shop WHERE id = 2 ; INSERT INTO sale VALUES (1, NULL, 20) ; !23503
          UPDATE shop SET id = 9 WHERE id = 2 ; INSERT INTO sale VALUES (1, NULL, 20) ; 1
          INSERT INTO sale VALUES (1, 2) ; DELETE FROM shop WHERE id = 2 ; !23503
          """)
  void readCommittedUsesTheNewRowVersionAfterALockWait(String first, String waiting, String answer)
      throws Exception {
    one.ok(RC + first.replace('&', ';'));
    CompletableFuture<String> second = two.startWaiting(RC + waiting);
    one.ok("COMMIT");
    assertThat(second.get().split(" ")).containsExactlyInAnyOrder(answer.split(" "));
    two.ok("COMMIT");
  }

  @Test
  void repeatableReadKeySharesARowUnlessItsKeyHasChanged() {
    one.ok("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE town");
    two.ok("UPDATE shop SET visits = 0 WHERE id = 1; UPDATE shop SET code = 0 WHERE id = 2");
    assertThat(one.run("SELECT visits FROM shop WHERE id = 1 FOR KEY SHARE")).isEqualTo("1");
    assertThat(one.run("INSERT INTO sale VALUES (1, 1, 10)")).isEqualTo("1");
    assertThat(one.run("SELECT FROM shop WHERE id = 2 FOR KEY SHARE")).isEqualTo("!40001");
  }

  @Test
  void aLockUpgradeDoesNotQueueBehindItsOwnWaiter() throws Exception {
    two.ok(RC + "SELECT FROM shop WHERE id = 1 FOR KEY SHARE");
    one.ok(RC + "SELECT FROM shop WHERE id = 1 FOR KEY SHARE");
    CompletableFuture<String> removal = two.startWaiting("DELETE FROM shop WHERE id = 1");
    assertThat(one.run("UPDATE shop SET visits = 0 WHERE id = 1")).isEqualTo("1");
    one.ok("COMMIT");
    assertThat(removal.get()).isEqualTo("1");
  }

  @Test
  void aFailedStatementReleasesTheLocksSinceTheLastSavepoint() {
    one.ok(RC + "DELETE FROM shop WHERE id = 1; SAVEPOINT s; DELETE FROM shop WHERE id = 2");
    assertThat(one.run("SELECT 1 / 0")).isEqualTo("!22012");
    assertThat(locked("UPDATE")).isEqualTo("1");
    one.ok("ROLLBACK TO s; RELEASE s");
    assertThat(one.run("SELECT 1 / 0")).isEqualTo("!22012");
    awaitReleased();
  }

  @Test
  void transactionsThatUpdateTheirOwnRowAndReferToAnothersAllCommit() throws Exception {
    CyclicBarrier updated = new CyclicBarrier(6);
    List<Future<?>> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 1; i <= 6; i++) {
        int own = i;
        all.add(
            threads.submit(() -> {
              try (JdbcSession session = new JdbcSession(url)) {
                for (int round = 0; round < 20; round++) {
                  session.ok(RC + "UPDATE shop SET visits = visits + 1 WHERE id = " + own);
                  updated.await(30, TimeUnit.SECONDS);
                  session.ok(
                      "INSERT INTO sale VALUES (%d, %d); COMMIT"
                          .formatted(own * 100 + round, own % 6 + 1));
                }
              }
              return null;
            }));
      }
      for (Future<?> each : all) {
        each.get();
      }
    }
    assertThat(one.run("SELECT count(*), (SELECT sum(visits) FROM shop) FROM sale"))
        .isEqualTo("120|141");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT pg_advisory_xact_lock(2)          | SELECT pg_advisory_xact_lock(2)
          UPDATE shop SET visits = 0 WHERE id = 1  | DELETE FROM shop WHERE id = 1
          """)
  void aDeadlockWithAnAdvisoryLockHasOneVictim(String holding, String wanting) throws Exception {
    one.ok(RC + "SELECT pg_advisory_xact_lock(1)");
    two.ok(RC + holding);
    CompletableFuture<String> first = one.start(wanting);
    CompletableFuture<String> second = two.start("SELECT pg_advisory_xact_lock(1)");
    assertThat(List.of(first.get(), second.get()))
        .filteredOn(answer -> answer.startsWith("!"))
        .containsExactly("!40P01");
  }

  @Test
  void aSessionsAdvisoryLocksDeadlockOutsideTransactions() throws Exception {
    one.ok("SELECT pg_advisory_lock(1)");
    two.ok("SELECT pg_advisory_lock(2)");
    CompletableFuture<String> first = one.start("SELECT pg_advisory_lock(2)");
    CompletableFuture<String> second = two.start("SELECT pg_advisory_lock(1)");
    assertThat(CompletableFuture.anyOf(first, second).get()).isEqualTo("!40P01");
    (first.isDone() ? one : two).ok("SELECT pg_advisory_unlock_all()");
    assertThat(List.of(first.get(), second.get())).containsExactlyInAnyOrder("", "!40P01");
  }

  @Test
  void rollbackToReleasesTheTransactionsAdvisoryLocks() {
    one.ok(RC + "SELECT pg_advisory_xact_lock(1); SAVEPOINT s");
    one.ok(
        "SELECT pg_advisory_xact_lock(1), pg_advisory_xact_lock(2), pg_advisory_lock(3); ROLLBACK TO s");
    assertThat(two.run("SELECT pg_try_advisory_lock(i) FROM generate_series(1, 3) i"))
        .isEqualTo("f t f");
  }
}
