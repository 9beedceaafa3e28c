package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests an autocommit statement with repeated serialization failures
/// (docs/internals/two-phase-commit.md#contention).
class LosingStatementTest implements Timeouts {
  private static final String SCANS = "update busy set n = n + 1 where n >= 0";

  private final FakeClock clock = new FakeClock();
  private final SessionRunner owner = new SessionRunner();
  private final InMemoryStorage storage = owner.storage;
  private final List<byte[]> rows = new ArrayList<>();
  private final List<Runnable> alarms = new ArrayList<>();
  private final SqlSession session =
      new SqlSession(
          new DistributedSqlEngine(storage, EngineConfig.DEFAULT, clock)
              .open(DatabaseDescriptor.FIRST_ID),
          new Settings("alice", Map.of()),
          new Identity(
              "alice", "halcyon", DatabaseDescriptor.FIRST_ID, 1, true, AuditAndQuotaHook.NONE),
          () -> 0,
          this,
          Sessions.NONE,
          PreparedMemory.ofHeap());
  private Runnable betweenAttempts = () -> {};
  private int attempts;

  @BeforeEach
  void makeTables() {
    owner.run("create user alice");
    owner.run("create table busy (id int primary key, n int); create table totals (n bigint)");
    owner.run("grant all on busy, totals to alice");
    storage.committing = rows::add;
    owner.run("insert into busy values (1, 0)");
    owner.run("insert into totals values (0)");
  }

  /// Makes each later attempt take the given time and conflict with a write to `busy`, unless the
  /// attempt holds the table's metadata lock.
  private void loseAfter(long attemptMillis) {
    byte[] busy = rows.getFirst();
    int closedBefore = storage.keptExclusively.get();
    storage.committing =
        key -> {
          if (rows.stream().anyMatch(row -> Arrays.equals(row, key))) {
            attempts++;
            clock.advanceMillis(attemptMillis);
            if (storage.keptExclusively.get() == closedBefore) {
              var conflict =
                  new TxnConflict(
                      TxnConflict.Cause.READ_CHANGED, "", StoredKey.userKey(busy), 0, "");
              throw new HalcyonException(new Failure.MustRestart(conflict));
            }
          }
        };
  }

  private void assertFails(String sql, String state) {
    session.beginRequest();
    assertThatThrownBy(() -> session.query(sql, owner))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
    session.endRequest();
  }

  @Test
  void itIsGivenPrecedenceWhenItHasLostASecond() {
    loseAfter(400);
    session.query(SCANS, owner);
    assertThat(attempts).isEqualTo(4);

    loseAfter(400);
    session.query(SCANS, owner);
    assertThat(attempts).as("the next statement begins anew").isEqualTo(8);
    assertThat(owner.run("select n from busy")).containsExactly("2");
  }

  @Test
  void aShortOneIsGivenItBeforeItsTriesAreOver() {
    loseAfter(1);
    session.query(SCANS, owner);
    assertThat(attempts).isEqualTo(8);
  }

  @Test
  void aLongOneIsGivenItAfterItsSecondAttempt() {
    loseAfter(60_000);
    session.query(SCANS, owner);
    assertThat(attempts).isEqualTo(3);
  }

  @Test
  void aFailureThatItRaisesItselfIsRetriedOnlyAFewTimes() {
    betweenAttempts = () -> attempts++;
    assertFails("do $$ begin raise serialization_failure; end $$", "40001");
    assertThat(attempts).isEqualTo(10);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theGateOpensWhenItHangs() {
    loseAfter(400);
    var _ = storage.givenBack.drainPermits();
    storage.committing = storage.committing.andThen(this::hangUntilTheGateOpens);
    session.query(SCANS, owner);
    assertThat(owner.run("select n from busy")).containsExactly("1");
  }

  private void hangUntilTheGateOpens(byte[] key) {
    if (Arrays.equals(key, rows.getFirst())) {
      assertThat(storage.givenBack.availablePermits()).as("it is closed").isZero();
      clock.advanceMillis(6_000);
      storage.givenBack.acquireUninterruptibly();
    }
  }

  @Test
  void oneThatHasReadSingleRowsIsGivenItLast() {
    loseAfter(400);
    session.query("update busy set n = n + 1 where id = 1", owner);
    assertThat(attempts).isEqualTo(8);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 400, 6_000})
  void nobodyWaitsForSomebodyWhoMayOnlyRead(long attemptMillis) {
    owner.run("revoke update, delete on busy from alice");
    loseAfter(attemptMillis);
    betweenAttempts =
        () -> {
          if (attempts == 30) {
            session.cancel();
          }
        };
    assertFails("update totals set n = (select sum(n) + 1 from busy)", "57014");
    assertThat(attempts).isEqualTo(30);
  }

  @Test
  void aCancelBetweenTwoAttemptsEndsIt() {
    loseAfter(1);
    betweenAttempts = session::cancel;
    assertFails(SCANS, "57014");
    assertThat(attempts).isOne();
  }

  @Test
  void itsTimeoutIsOfAllAttemptsTogether() {
    loseAfter(1);
    betweenAttempts = () -> alarms.getFirst().run();
    assertFails(SCANS, "57014");
    assertThat(alarms).hasSize(1);

    betweenAttempts = () -> {};
    session.beginRequest();
    session.query(SCANS, owner);
  }

  @Override
  public Watch watch(long timeoutMillis, Runnable late) {
    alarms.add(late);
    return () -> {};
  }

  @Override
  public void backOff(int attempt) {
    betweenAttempts.run();
  }

  @Test
  void attemptsThatHaveLostLeaveNoAdvisoryLocks() {
    loseAfter(400);
    session.query(SCANS + " returning pg_try_advisory_lock(id)", owner);
    session.query("select pg_advisory_unlock(1)", owner);
    assertThat(owner.run("select pg_try_advisory_lock(1)")).containsExactly("t");
  }

  @Test
  void aRetryKeepsTheAdvisoryLocksOfEarlierTransactions() {
    session.query("begin; select pg_advisory_lock(7); commit", owner);
    loseAfter(400);

    session.query(SCANS, owner);

    assertThat(attempts).isEqualTo(4);
    assertThat(owner.run("select pg_try_advisory_lock(7)")).containsExactly("f");
  }

  @Test
  void whatHasGivenAnAdvisoryLockAwayIsNotRunAgain() {
    session.query("select pg_advisory_lock(1)", owner);
    loseAfter(400);
    assertThatThrownBy(() -> session.query(SCANS + " returning pg_advisory_unlock(id)", owner))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
  }

  @Test
  void aReplayedCommitIsGivenPrecedenceWhateverTimeItsClientHasTaken() {
    session.query("begin; " + SCANS, owner);
    clock.advanceMillis(60_000);
    loseAfter(1);

    session.query("commit", owner);

    assertThat(attempts).isEqualTo(8);
    assertThat(owner.run("select n from busy")).containsExactly("1");
  }
}
