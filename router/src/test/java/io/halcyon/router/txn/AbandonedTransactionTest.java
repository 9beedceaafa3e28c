package io.halcyon.router.txn;

import static io.halcyon.router.fake.VirtualSession.commit;
import static io.halcyon.router.fake.VirtualSession.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.router.fake.TxnHarness;
import io.halcyon.router.fake.VirtualSession;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// No transaction of SQL outlives its session. These have no idle timeout, so nothing else would
/// end one before its lifetime is over.
class AbandonedTransactionTest {
  private static final int SESSION = 7;
  private static final String LOCKED = "locked";

  private final TxnHarness harness = new TxnHarness(1);
  private final TxnHarness.VirtualRouter router = harness.router();
  private final Transactions transactions = router.transactions;

  /// On the same shard, so that the commit has one phase.
  private final String read =
      IntStream.range(0, 100)
          .mapToObj(i -> "read" + i)
          .filter(key -> harness.shards.shardOf(key) == harness.shards.shardOf(LOCKED))
          .findFirst()
          .orElseThrow();

  @BeforeEach
  void writeTheKey() {
    overwrite();
  }

  private void overwrite() {
    VirtualSession session = router.session();
    session.begin();
    session.say(put(read, "new"));
    assertThat(session.say(commit()).hasCommitted()).isTrue();
  }

  private static Key key(String user) {
    return new Key(StoredKey.kv(TxnHarness.text(user).toByteArray()));
  }

  private void say(TransactionDriver driver, TxnCommand command) {
    driver.submit(command, TransactionDriver.IGNORE_RESULT);
    harness.loop.runUntil(() -> !driver.isBusy());
  }

  /// Begins a transaction that has read one key, and has locked and written another.
  private TransactionDriver begin(int session, String locked) {
    Isolation isolation = Isolation.SERIALIZABLE;
    TransactionDriver driver =
        transactions.begin(
            new Strand(),
            transactions.config().ofSession(0),
            new Coordinator.Start(
                transactions.nextRequestId(), Transactions.nextCoordinator(), null, isolation, 0),
            new TransactionMetadata("", "sql", isolation, false, session));
    say(driver, new TxnCommand.Lock(List.of(key(locked)), LockMode.EXCLUSIVE, WaitPolicy.WAIT));
    say(driver, new TxnCommand.Get(List.of(key(read))));
    say(driver, new TxnCommand.Put(key(locked), new Value(new byte[] {'v'}, 0)));
    return driver;
  }

  /// As a session does that was cancelled and has stopped waiting for its commit.
  private void rollBackDuringTheCommit(TransactionDriver driver) {
    driver.submit(new TxnCommand.Commit(Value.EMPTY, false), TransactionDriver.IGNORE_RESULT);
    assertThat(driver.coordinator().mayStillCommit()).isTrue();
    new BlockingTxnClient(driver, () -> null).rollback();
    harness.loop.pass(5_000);
  }

  @Test
  void aCommitThatIsRefusedAfterItsSessionHasLeftIsRolledBack() {
    TransactionDriver driver = begin(SESSION, LOCKED);
    overwrite();
    say(driver, new TxnCommand.Put(key(read), new Value(new byte[] {'v'}, 0)));

    rollBackDuringTheCommit(driver);

    assertThat(transactions.all()).isEmpty();
    assertThat(harness.shards.lockHolders()).isZero();
    assertThat(harness.value(LOCKED)).isEqualTo("-");
  }

  @Test
  void aCommitThatMayHaveHappenedGoesOn() {
    rollBackDuringTheCommit(begin(SESSION, LOCKED));

    assertThat(transactions.all()).isEmpty();
    assertThat(harness.value(LOCKED)).isEqualTo("v");
  }

  @Test
  void closingASessionEndsWhatItHasLeftOpenAndNothingElse() {
    var _ = begin(SESSION, LOCKED);
    TransactionDriver other = begin(SESSION + 1, "other");

    transactions.sessionClosed(SESSION);
    harness.loop.pass(5_000);

    assertThat(transactions.all()).containsExactly(other);
    assertThat(harness.shards.lockHolders()).isOne();
  }
}
