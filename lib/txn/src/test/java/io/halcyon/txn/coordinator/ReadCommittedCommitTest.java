package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.readAt;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Under READ COMMITTED what must be unchanged was read at other timestamps than the last snapshot,
/// earlier ones and later ones. Keys that begin with different letters are on different shards.
class ReadCommittedCommitTest {
  private final FakeCluster cluster = new FakeCluster();
  private final Session txn = cluster.begin(Isolation.READ_COMMITTED);

  private static TxnCommand validated(String key) {
    return new TxnCommand.Get(List.of(Key.of(key)), Long.MAX_VALUE, TxnCommand.Validation.ALWAYS);
  }

  private static TxnCommand lock(String key, LockMode mode) {
    return new TxnCommand.Lock(List.of(Key.of(key)), mode, WaitPolicy.WAIT);
  }

  /// Begins a statement, and has its snapshot taken.
  private long statement() {
    cluster.pass(10);
    txn.say(new TxnCommand.NewSnapshot());
    return readAt(txn.say(get("a9")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a1", "a2", "b1"})
  void whatAnEarlierStatementHasValidatedIsCheckedWhereverItIs(String key) {
    statement();
    txn.say(validated(key));
    cluster.put(key, "other");
    statement();
    txn.say(put("a1", "mine"));
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  /// Its next attempt would hold that lock out of order, and could deadlock.
  @Test
  void anAttemptThatFailsAfterItsPreparesKeepsNoLock() {
    statement();
    txn.say(lock("c1", LockMode.EXCLUSIVE));
    txn.say(validated("a2"));
    cluster.put("a2", "other");
    statement();
    txn.say(put("a1", "mine"));
    txn.say(put("b1", "mine"));
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.MustRestart.class);

    assertThat(cluster.begin(Isolation.READ_COMMITTED).say(lock("c1", LockMode.EXCLUSIVE)))
        .isInstanceOf(TxnResult.Locked.class);
  }

  @Test
  void itCommitsAboveWhatItHasLocked() {
    txn.say(lock("a2", LockMode.SHARED));
    statement();
    cluster.pass(10);
    cluster.put("b1", "parent");
    TxnResult.Locked locked = txn.say(lock("b1", LockMode.SHARED), TxnResult.Locked.class);
    txn.say(put("a1", "child"));
    assertThat(txn.say(commit(), TxnResult.Committed.class).at())
        .isGreaterThanOrEqualTo(locked.rows().getFirst().version().timestamp());
  }

  @Test
  void aLaterLockDoesNotExcuseAnEarlierWrite() {
    statement();
    txn.say(get("a1"));
    txn.say(put("a1", "mine"));
    cluster.put("a1", "other");
    statement();
    txn.say(lock("a1", LockMode.EXCLUSIVE));
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void aWriteThatWasUndoneIsNotHeldAgainstALockedOne() {
    statement();
    txn.say(new TxnCommand.Savepoint("s"));
    txn.say(get("a1"));
    txn.say(put("a1", "mine"));
    txn.say(new TxnCommand.RollbackTo("s"));
    cluster.put("a1", "other");
    statement();
    txn.say(lock("a1", LockMode.EXCLUSIVE));
    txn.say(put("a1", "other and mine"));
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }
}
