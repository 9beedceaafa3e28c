package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Locks on keys that are about to be inserted. Keys that begin with different letters are on
/// different shards.
class InsertLocksTest {
  private final FakeCluster cluster = new FakeCluster();

  private static TxnCommand lock(Purpose purpose, String... keys) {
    return new TxnCommand.Lock(
        Arrays.stream(keys).map(Key::of).toList(),
        LockMode.NO_KEY_EXCLUSIVE,
        WaitPolicy.WAIT,
        purpose);
  }

  private static boolean exists(TxnResult.Locked locked) {
    return locked.rows().getFirst().version().exists();
  }

  @ParameterizedTest
  @EnumSource
  void freeKeysTakeOneRequestForEachShard(Isolation isolation) {
    Session txn = cluster.begin(isolation);
    txn.say(lock(Purpose.INSERT, "a1", "b1", "c1"), TxnResult.Locked.class);
    assertThat(txn.sentInAll()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource
  void keysThatWereOnlyReadAreNeitherUnlockedNorReleased(Isolation isolation) {
    cluster.put("a1", "old");
    cluster.put("b1", "old");
    Session txn = cluster.begin(isolation);

    txn.say(lock(Purpose.INSERT_IF_ABSENT, "a1", "b1"), TxnResult.Locked.class);
    txn.say(new TxnCommand.Rollback());

    assertThat(txn.sent(Request.Lock.class)).isEqualTo(2);
    assertThat(txn.sent(Request.Unlock.class) + txn.sent(Request.Release.class)).isZero();
  }

  @Test
  void aShardThatHasOnlyReadAKeyStillReleasesItsOtherLocks() {
    cluster.put("a1", "old");
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(lock(Purpose.INSERT, "a2"), TxnResult.Locked.class);
    txn.say(lock(Purpose.INSERT_IF_ABSENT, "a1"), TxnResult.Locked.class);

    txn.say(new TxnCommand.Rollback());

    cluster.begin(Isolation.SERIALIZABLE).say(lock(Purpose.INSERT, "a2"), TxnResult.Locked.class);
  }

  @ParameterizedTest
  @EnumSource
  void oneRequestLocksARowAndMakesItsInsertersWait(Isolation isolation) {
    cluster.put("a1", "old");
    List<Key> row = List.of(Key.of("a1"));
    Session deleter = cluster.begin(isolation);

    deleter.say(new TxnCommand.Lock(row, LockMode.EXCLUSIVE, WaitPolicy.WAIT, Purpose.REMOVAL));
    deleter.say(new TxnCommand.LockRemoved(row));

    assertThat(deleter.sentInAll()).isOne();
    assertThat(cluster.begin(isolation).say(lock(Purpose.INSERT_IF_ABSENT, "a1"))).isNull();
  }

  @Test
  void aWaiterHoldsNoKeyThatComesLaterInTheOrder() {
    Session first = cluster.begin(Isolation.SERIALIZABLE);
    Session second = cluster.begin(Isolation.SERIALIZABLE);
    first.say(lock(Purpose.INSERT, "a1"), TxnResult.Locked.class);

    assertThat(second.say(lock(Purpose.INSERT, "a1", "b1"))).isNull();

    first.say(lock(Purpose.INSERT, "b1"), TxnResult.Locked.class);
    first.say(new TxnCommand.Rollback());
    assertThat(second.last()).isInstanceOf(TxnResult.Locked.class);
  }

  @Test
  void aNewerDuplicateNeitherMovesASnapshotNorCanBeOverwritten() {
    Session txn = cluster.begin(Isolation.SNAPSHOT);
    long snapshot =
        txn.say(new TxnCommand.Get(List.of(Key.of("a0"))), TxnResult.Rows.class).readAt();
    cluster.put("a1", "other");

    TxnResult.Locked locked = txn.say(lock(Purpose.INSERT, "a1"), TxnResult.Locked.class);

    assertThat(exists(locked)).isTrue();
    assertThat(locked.readAt()).isEqualTo(snapshot);
    txn.say(put("a1", "mine"));
    txn.say(commit(), TxnResult.MustRestart.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"SERIALIZABLE", "SNAPSHOT"})
  void aLostLockFailsTheCommitOnlyIfTheKeyWasTaken(Isolation isolation) {
    Session lucky = cluster.begin(isolation);
    Session overtaken = cluster.begin(isolation);
    lucky.say(lock(Purpose.INSERT, "a1"), TxnResult.Locked.class);
    lucky.say(put("a1", "mine"));
    overtaken.say(lock(Purpose.INSERT, "a2"), TxnResult.Locked.class);
    overtaken.say(put("a2", "mine"));

    cluster.shardOf("a1").elect();
    cluster.put("a2", "other");

    assertThat(lucky.await(commit())).isInstanceOf(TxnResult.Committed.class);
    assertThat(overtaken.await(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void aKeyThatWouldNotStayLockedIsReadWithoutWaiting() {
    cluster.put("a1", "old");
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(lock(Purpose.KEYS, "a1", "a2"), TxnResult.Locked.class);
    Session txn = cluster.begin(Isolation.SERIALIZABLE);

    assertThat(exists(txn.say(lock(Purpose.INSERT_IF_ABSENT, "a1"), TxnResult.Locked.class)))
        .isTrue();
    assertThat(exists(txn.say(lock(Purpose.ROWS, "a2"), TxnResult.Locked.class))).isFalse();
    assertThat(txn.coordinator().locks()).isZero();
    assertThat(txn.say(lock(Purpose.INSERT_IF_ABSENT, "a2"))).isNull();
  }

  @Test
  void aKeyThatWasReadWithoutItsLockIsValidated() {
    Session inserter = cluster.begin(Isolation.SERIALIZABLE);
    inserter.say(lock(Purpose.INSERT, "a1"), TxnResult.Locked.class);
    Session searcher = cluster.begin(Isolation.SERIALIZABLE);
    searcher.say(lock(Purpose.ROWS, "a1"), TxnResult.Locked.class);

    // Each misses the other's write.
    inserter.say(new TxnCommand.Get(List.of(Key.of("b1"))), TxnResult.Rows.class);
    inserter.say(put("a1", "new"));
    searcher.say(put("b1", "new"));

    assertThat(List.of(inserter.await(commit()), searcher.await(commit())))
        .anyMatch(TxnResult.MustRestart.class::isInstance);
    assertThat(searcher.sent(Request.Lock.class)).isOne();
  }
}
