package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A conflict does not hide a lost lock from the replay. Keys that begin with different letters are
/// on different shards.
class LostLocksBesideConflictsTest {
  private final FakeCluster cluster = new FakeCluster();

  private static TxnCommand lock(String... keys) {
    return new TxnCommand.Lock(
        Stream.of(keys).map(Key::of).toList(), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT);
  }

  /// Returns a transaction that has locked `b1`, read `a1` and written some keys. Another one has
  /// changed `a1` since.
  private Session conflicting(String written) {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(lock("b1"), TxnResult.Locked.class);
    txn.say(get("a1"));
    Stream.of(written.split(" ")).forEach(key -> txn.say(put(key, "mine")));
    cluster.put("a1", "other");
    return txn;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a1", "a2", "b1", "b2", "a1 b1", "a1 b1 c1", "a2 c1"})
  void aCommitThatMeetsAConflictReportsItsLostLock(String written) {
    Session txn = conflicting(written);
    cluster.shardOf("b1").elect();

    txn.say(commit(), TxnResult.MustRestart.class);

    assertThat(txn.coordinator().hasLostLocks()).isTrue();
    assertThat(cluster.intentCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a1", "a1 b1", "a1 b1 c1"})
  void locksThatAFailedCommitReleasesDoNotCountAsLost(String written) {
    Session txn = conflicting(written);

    txn.say(commit(), TxnResult.MustRestart.class);
    txn.say(new TxnCommand.VerifyLocks(), TxnResult.Done.class);

    assertThat(txn.coordinator().hasLostLocks()).isFalse();
  }

  @Test
  void locksThatIntentsHaveReplacedDoNotCountAsLost() {
    String[] many = IntStream.range(0, 100).mapToObj(i -> "c" + i).toArray(String[]::new);
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    txn.say(lock("b1"), TxnResult.Locked.class);
    txn.say(lock(many), TxnResult.Locked.class);
    txn.say(get("a1"));
    txn.say(put("a1", "mine"));
    Stream.of(many).forEach(key -> txn.say(put(key, "mine")));
    cluster.put("a1", "other");

    // The conflict arrives before the response to the other prepare.
    txn.say(commit(), TxnResult.MustRestart.class);

    assertThat(txn.coordinator().hasLostLocks()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void locksCanBeVerifiedAfterTheConflictOfAStatement(boolean lost) {
    Session txn = conflicting("b1");
    if (lost) {
      cluster.shardOf("b1").elect();
    }
    txn.say(lock("a1"), TxnResult.MustRestart.class);

    txn.say(new TxnCommand.VerifyLocks(), TxnResult.Done.class);

    assertThat(txn.coordinator().hasLostLocks()).isEqualTo(lost);
  }

  @Test
  void aFailedCommitWithoutLocksSendsNoFurtherRequest() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    List.of(get("a1"), put("a1", "mine")).forEach(txn::say);
    cluster.put("a1", "other");

    txn.say(commit(), TxnResult.MustRestart.class);

    assertThat(txn.sent(Request.Refresh.class)).isZero();
  }
}
