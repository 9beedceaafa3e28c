package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A commit verifies its locks. Keys that begin with different letters are on different shards.
class LostLocksTest {
  private static TxnCommand lock(String key, LockMode mode) {
    return new TxnCommand.Lock(List.of(Key.of(key)), mode, WaitPolicy.NOWAIT);
  }

  private static FakeCluster cluster() {
    FakeCluster cluster = new FakeCluster();
    cluster.put("b1", "locked");
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "b1", "b2", "a1", "a1 b1", "b1 c1"})
  void aChangeOfLeaderFailsTheCommitWhateverItWrites(String written) {
    for (Isolation isolation : Isolation.values()) {
      for (LockMode mode : LockMode.values()) {
        FakeCluster cluster = cluster();
        Session txn = cluster.begin(isolation);
        txn.say(lock(written.startsWith("a") ? "a2" : "b1", mode), TxnResult.Locked.class);
        txn.say(lock("b1", mode), TxnResult.Locked.class);
        written
            .lines()
            .flatMap(keys -> Arrays.stream(keys.split(" ")))
            .forEach(key -> txn.say(put(key, "mine")));

        cluster.shardOf("b1").elect();

        assertThat(txn.say(commit(), TxnResult.MustRestart.class).conflict().kind())
            .as("%s %s", isolation, mode)
            .isEqualTo(Conflict.Kind.LOCK_LOST);
        assertThat(cluster.intentCount()).isZero();
      }
    }
  }

  @Test
  void aLockThatWasReleasedIsNotMissed() {
    FakeCluster cluster = cluster();
    Session txn = cluster.begin(Isolation.READ_COMMITTED);
    txn.say(put("a1", "mine"));
    txn.say(new TxnCommand.Savepoint("s"));
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    txn.say(new TxnCommand.RollbackTo("s", true), TxnResult.Done.class);

    cluster.put("b1", "other");

    assertThat(txn.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }

  @Test
  void whatAReleasedLockHasShownStaysReadIfSerializable() {
    FakeCluster cluster = cluster();
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(new TxnCommand.Savepoint("s"));
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    txn.say(new TxnCommand.RollbackTo("s", true), TxnResult.Done.class);

    cluster.put("b1", "other");
    txn.say(put("b1", "mine"));

    assertThat(txn.say(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void aReplayKeepsItsLocksAndCommitsUnderThem() {
    FakeCluster cluster = cluster();
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    txn.say(lock("c1", LockMode.EXCLUSIVE), TxnResult.Locked.class);

    txn.say(new TxnCommand.Restart(true), TxnResult.Done.class);

    Session other = cluster.begin(Isolation.SERIALIZABLE);
    other.say(lock("b1", LockMode.SHARED), TxnResult.Refused.class);
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    txn.say(put("b1", "mine"));
    txn.say(commit(), TxnResult.Committed.class);
    other.say(lock("c1", LockMode.SHARED), TxnResult.Locked.class);
  }

  @Test
  void aReplayDoesNotHideALockThatWasLostBeforeIt() {
    FakeCluster cluster = cluster();
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    cluster.shardOf("b1").elect();

    txn.say(new TxnCommand.Restart(true), TxnResult.Done.class);
    txn.say(lock("b1", LockMode.EXCLUSIVE), TxnResult.Locked.class);
    txn.say(put("a1", "mine"));

    assertThat(txn.say(commit(), TxnResult.MustRestart.class).conflict().kind())
        .isEqualTo(Conflict.Kind.LOCK_LOST);
    assertThat(txn.coordinator().hasLostLocks()).isTrue();
  }
}
