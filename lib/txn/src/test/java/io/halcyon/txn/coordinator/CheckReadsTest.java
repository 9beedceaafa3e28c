package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.readAt;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A session checks its reads before it reports an error. The counter and the entry that it numbers
/// are on different shards.
class CheckReadsTest {
  private static final String COUNTER = "a1";
  private static final String ENTRY = "b2";
  private static final TxnCommand CHECK = new TxnCommand.CheckReads(0);

  private final FakeCluster cluster = new FakeCluster();

  @BeforeEach
  void createCounter() {
    cluster.put(COUNTER, "1");
    cluster.pass(10);
  }

  private static TxnCommand lock(String key, Purpose purpose) {
    return new TxnCommand.Lock(
        List.of(Key.of(key)), LockMode.NO_KEY_EXCLUSIVE, Request.WaitPolicy.WAIT, purpose);
  }

  private Session incrementing(Isolation isolation) {
    Session txn = cluster.begin(isolation);
    txn.say(lock(COUNTER, Purpose.ROWS), TxnResult.Locked.class);
    txn.say(put(COUNTER, "2"));
    return txn;
  }

  private static void findDuplicate(Session txn) {
    TxnResult.Locked locked = txn.say(lock(ENTRY, Purpose.INSERT), TxnResult.Locked.class);
    assertThat(locked.rows().getFirst().version().exists()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDuplicateAfterALostLockIsAConflict(boolean snapshotMovesEarlier) {
    Session txn = incrementing(Isolation.SERIALIZABLE);
    cluster.shardOf(COUNTER).elect();
    List.of(COUNTER, ENTRY, "c1").forEach(key -> cluster.put(key, "2"));
    if (snapshotMovesEarlier) {
      txn.say(lock("c1", Purpose.ROWS), TxnResult.Locked.class);
    }
    findDuplicate(txn);

    Conflict conflict = txn.say(CHECK, TxnResult.MustRestart.class).conflict();

    assertThat(conflict.kind()).isEqualTo(Conflict.Kind.READ_CHANGED);
    assertThat(conflict.key()).isEqualTo(Key.of(COUNTER));
  }

  @Test
  void aDuplicateThatTheReadsAllowStandsAndIsCheckedOnce() {
    Session txn = incrementing(Isolation.SERIALIZABLE);
    cluster.put(ENTRY, "other");
    findDuplicate(txn);

    txn.say(CHECK, TxnResult.Done.class);
    txn.say(CHECK, TxnResult.Done.class);

    assertThat(txn.sent(Request.Refresh.class)).isOne();
    txn.say(commit(), TxnResult.Committed.class);
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void aDuplicateInTheSnapshotNeedsNoRequest(Isolation isolation) {
    cluster.put(ENTRY, "old");
    cluster.pass(10);
    Session txn = incrementing(isolation);
    findDuplicate(txn);

    assertThat(txn.coordinator().hasUncheckedReads(0)).isFalse();
    txn.say(CHECK, TxnResult.Done.class);

    assertThat(txn.sent(Request.Refresh.class)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theReadsOfAFailedBlindInsertAreCheckedUpToALaterSnapshot(boolean counterChanges) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(get(COUNTER));
    txn.say(new TxnCommand.AssumeAbsent(List.of(Key.of(ENTRY))));
    txn.say(put(ENTRY, "mine"));
    cluster.put(counterChanges ? COUNTER : "c1", "2");
    cluster.put(ENTRY, "other");
    txn.say(commit(), TxnResult.MustRestart.class);
    cluster.pass(10);
    long later = readAt(cluster.begin(Isolation.SNAPSHOT).say(get(ENTRY)));

    assertThat(txn.say(new TxnCommand.CheckReads(later)))
        .isInstanceOf(counterChanges ? TxnResult.MustRestart.class : TxnResult.Done.class);
  }
}
