package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `now()` and its relatives are later than the times in the rows that a transaction has met.
@Tag("slow")
@Timeout(120)
class StartTimeOrderTest {
  private static final String DEPOSIT =
      "INSERT INTO ledger (balance) SELECT balance + 1 FROM ledger ORDER BY at DESC LIMIT 1";
  private static final String MISORDERED =
      "SELECT count(*) FROM ledger a, ledger b WHERE a.balance < b.balance AND a.at >= b.at";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2).spreadTables();
  private JdbcSession first;
  private JdbcSession second;

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok(
        """
        DROP TABLE IF EXISTS ledger, account;
        CREATE TABLE ledger (at timestamptz DEFAULT now(), balance int);
        CREATE TABLE account (id int PRIMARY KEY, n int, at timestamptz);
        INSERT INTO ledger (balance) VALUES (0); INSERT INTO account VALUES (1, 0), (2, 0)
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    CLUSTER.clock().resume();
    CLUSTER.router().offsetClock(Duration.ZERO);
    first.close();
    second.close();
  }

  private static void letTimePass() {
    CLUSTER.clock().advance(Duration.ofMillis(10));
  }

  private void assertLedgerCounts(int deposits) {
    assertThat(first.run("SELECT count(DISTINCT balance) - 1, max(balance) FROM ledger"))
        .isEqualTo(deposits + "|" + deposits);
    assertThat(first.run(MISORDERED)).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "now()",
        "current_timestamp",
        "localtimestamp",
        "transaction_timestamp()",
        "statement_timestamp()",
        "current_date + localtime",
        "'now'::text::timestamptz"
      })
  void aReplayThatReadsANewerRowGetsALaterTime(String clock) {
    first.ok("ALTER TABLE ledger ALTER at SET DEFAULT " + clock);
    first.ok("BEGIN; " + DEPOSIT);
    second.ok(DEPOSIT);
    first.ok("COMMIT");

    assertLedgerCounts(2);
  }

  @Test
  void aTimeThatWasUsedBeforeTheReadIsReplacedEverywhere() {
    first.ok("BEGIN; UPDATE account SET at = now() WHERE id = 2");
    second.ok(DEPOSIT + "; SELECT FROM account");
    first.ok(DEPOSIT + "; COMMIT");

    assertLedgerCounts(2);
    assertThat(first.run("SELECT balance FROM ledger JOIN account USING (at)")).isEqualTo("2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT now(); " + DEPOSIT, DEPOSIT + " RETURNING at"})
  void aClientThatHasSeenTheOlderTimeGetsASerializationFailure(String statements) {
    first.ok("BEGIN; " + statements);
    second.ok(DEPOSIT);

    assertThat(first.run("COMMIT")).isEqualTo("!40001");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3_000})
  void aReplayThatReadsNoNewerRowKeepsTheTime(int rows) {
    first.ok(
        "INSERT INTO ledger (balance) SELECT 0 FROM generate_series(1, " + rows + "); ANALYZE");
    first.ok("BEGIN");
    String seen = first.run(DEPOSIT + " RETURNING at");
    // Only a replay counts one account. A row that is gone holds no time.
    first.ok(
        "DO $$ BEGIN UPDATE ledger SET balance = (SELECT count(*) FROM account) WHERE balance = 1; END $$");
    second.ok("DELETE FROM account WHERE id = 2; SELECT count(*) FROM ledger");
    first.ok("COMMIT");

    assertThat(first.run("SELECT at FROM ledger WHERE balance = 1")).isEqualTo(seen);
  }

  @Test
  void aTimeThatWasSeenBeforeTheFirstSnapshotStays() {
    first.ok("BEGIN");
    String seen = first.run("SELECT now()");
    second.ok(DEPOSIT);

    assertThat(first.run("SELECT now() FROM ledger WHERE balance = 1")).isEqualTo(seen);
    first.ok("COMMIT");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN; INSERT INTO ledger (balance) VALUES (2); %s; COMMIT",
        "BEGIN; %s; INSERT INTO ledger (balance) VALUES (2); COMMIT",
        "DO $$ BEGIN INSERT INTO ledger (balance) VALUES (2); %s; END $$",
        "WITH u AS (%s RETURNING n) INSERT INTO ledger (balance) TABLE u"
      })
  void aTransactionThatWaitsForARowGetsALaterTime(String form) throws Exception {
    String update = "UPDATE account SET n = n + 1 WHERE id = 1";
    second.ok("BEGIN; " + update);
    CompletableFuture<String> waiting = first.startWaiting(form.formatted(update));
    letTimePass();
    second.ok("INSERT INTO ledger SELECT clock_timestamp(), 1; COMMIT");

    assertThat(waiting.get()).doesNotStartWith("!");
    assertLedgerCounts(2);
  }

  /// The row that they wait for holds no time.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN; INSERT INTO ledger (balance) VALUES (1) RETURNING at; %s; COMMIT",
        "BEGIN; SELECT current_date; %s; COMMIT",
        "BEGIN; SELECT pg_advisory_lock(1); INSERT INTO ledger (balance) VALUES (1); %s; COMMIT",
        "BEGIN; LOCK ledger; INSERT INTO ledger (balance) VALUES (1); %s; COMMIT",
        "DO $$ BEGIN COMMIT; INSERT INTO ledger (balance) VALUES (1); %s; END $$"
      })
  void aTransactionThatCannotGetAnotherTimeStillUpdatesACounter(String form) throws Exception {
    String update = "UPDATE account SET n = n + 1 WHERE id = 1";
    second.ok("BEGIN; " + update);
    CompletableFuture<String> waiting = first.startWaiting(form.formatted(update));
    letTimePass();
    // Without a reading of the clock, it could commit before the other began.
    second.ok("SELECT clock_timestamp(); COMMIT");

    assertThat(waiting.get()).doesNotStartWith("!");
    assertThat(first.run("SELECT n FROM account WHERE id = 1")).isEqualTo("2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "at = clock_timestamp() | SELECT",
        "n = extract(epoch FROM clock_timestamp()) | SELECT",
        "n = (clock_timestamp() > now())::int | INSERT INTO ledger (balance) SELECT n FROM account"
      })
  void aTimeThatWasSeenMustNotMeetALaterOneOrBeStoredAfterANewerRow(String change, String then)
      throws Exception {
    second.ok("BEGIN; SELECT FROM account WHERE id = 1 FOR UPDATE");
    CompletableFuture<String> waiting =
        first.startWaiting(
            "BEGIN; SELECT now(); UPDATE account SET n = n + 1 WHERE id = 1; " + then + "; COMMIT");
    letTimePass();
    second.ok("UPDATE account SET " + change + " WHERE id = 1; COMMIT");

    assertThat(waiting.get()).isEqualTo("!40001");
  }

  @Test
  void theClockDoesNotPrecedeATimeThatMoves() {
    for (int i = 0; i < 100; i++) {
      assertThat(
              first.run(
                  "UPDATE account SET n = n + 1 WHERE id = 1 RETURNING clock_timestamp() >= now()"))
          .isEqualTo("t");
    }
  }

  @Test
  void theTimeFollowsADeletionThatWasObserved() {
    first.ok("BEGIN");
    second.ok("BEGIN; DELETE FROM account WHERE id = 1");
    letTimePass();
    second.ok("INSERT INTO ledger SELECT clock_timestamp(), 1; COMMIT");
    letTimePass();
    first.ok(
        "INSERT INTO ledger (balance) SELECT 2 WHERE NOT EXISTS (SELECT FROM account WHERE id = 1); COMMIT");

    assertLedgerCounts(2);
  }

  @Test
  void aBlindWriteThatMeetsALockGetsALaterTime() throws Exception {
    second.ok("BEGIN; UPDATE account SET n = 1 WHERE id = 1");
    CompletableFuture<String> waiting =
        first.startWaiting("UPDATE account SET at = now() WHERE id = 1");
    letTimePass();
    second.ok("INSERT INTO ledger SELECT clock_timestamp(), 1; COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    assertThat(
            first.run("SELECT a.at > l.at FROM account a, ledger l WHERE id = 1 AND balance = 1"))
        .isEqualTo("t");
  }

  @Test
  void readCommittedKeepsTheTime() throws Exception {
    second.ok("BEGIN; UPDATE account SET n = 1 WHERE id = 1");
    CompletableFuture<String> waiting =
        first.startWaiting(
            "BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE account SET n = 2 WHERE id = 1");
    letTimePass();
    second.ok("UPDATE account SET at = clock_timestamp() WHERE id = 1; COMMIT");

    assertThat(waiting.get()).doesNotStartWith("!");
    assertThat(first.run("SELECT now() < at FROM account WHERE id = 1")).isEqualTo("t");
    first.ok("COMMIT");
  }

  /// The other deposit comes through a router whose clock is right.
  @Test
  void aRouterWhoseClockIsBehindWaitsForIt() {
    CLUSTER.router().offsetClock(Duration.ofMillis(-300));
    first.ok("BEGIN; " + DEPOSIT);
    CLUSTER.router().offsetClock(Duration.ZERO);
    second.ok(DEPOSIT);
    CLUSTER.router().offsetClock(Duration.ofMillis(-300));
    first.ok("COMMIT");

    assertLedgerCounts(2);
  }

  /// Timestamps are as far ahead of the router's clock as after a change of leader.
  @ParameterizedTest
  @ValueSource(strings = {"now()", "clock_timestamp()", "statement_timestamp()"})
  void aTimeThatWasAskedForBetweenTwoCommitsSeparatesThem(String clock) {
    CLUSTER.router().offsetClock(Duration.ofMillis(-300));
    first.ok("UPDATE account SET n = " + clock.hashCode());
    String time = second.run("SELECT (%s)::text".formatted(clock));
    first.ok("UPDATE account SET n = 0");

    assertThat(second.run("SELECT max(n) FROM account AS OF SYSTEM TIME '%s'".formatted(time)))
        .isEqualTo("" + clock.hashCode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"now()", "'-0s'"})
  void aReadAtThePresentHasTheLastCommit(String time) {
    CLUSTER.router().offsetClock(Duration.ofMillis(-300));
    first.ok("UPDATE account SET n = " + ~time.hashCode());

    assertThat(second.run("SELECT max(n) FROM account AS OF SYSTEM TIME " + time))
        .isEqualTo("" + ~time.hashCode());
  }

  @Test
  void depositsThatBeginAtTheSameTimeAreAllCounted() {
    CLUSTER.router().awaitCatalogLease("halcyon");
    CLUSTER.clock().advance(Duration.ofSeconds(1));
    CLUSTER.clock().pause();
    first.ok("BEGIN; " + DEPOSIT);
    second.ok("BEGIN; " + DEPOSIT);
    CLUSTER.clock().resume();
    first.ok("COMMIT");
    second.ok("COMMIT");

    assertLedgerCounts(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "BEGIN; %s; COMMIT"})
  void concurrentDepositsAreAllCounted(String form) {
    Stream.generate(
            () -> CompletableFuture.runAsync(() -> deposit(form), Thread::startVirtualThread))
        .limit(4)
        .toList()
        .forEach(CompletableFuture::join);
    assertLedgerCounts(20);
  }

  private static void deposit(String form) {
    try (JdbcSession session = CLUSTER.session()) {
      for (int i = 0; i < 5; i++) {
        session.ok(form.formatted(DEPOSIT));
      }
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aTransactionBeginsAfterTheLastReadingOfTheClock() {
    for (int i = 0; i < 50; i++) {
      assertThat(
              first.run(
                  """
                  DO $$ DECLARE at timestamptz := clock_timestamp();
                  BEGIN COMMIT; ASSERT now() > at; END $$
                  """))
          .doesNotStartWith("!");
    }
  }
}
