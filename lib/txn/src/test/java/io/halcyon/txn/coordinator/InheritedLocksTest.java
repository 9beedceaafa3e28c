package io.halcyon.txn.coordinator;

import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.ParticipantConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The locks that a replay or retry takes over from an earlier attempt. Keys that begin with
/// different letters are on different shards, and time is simulated.
class InheritedLocksTest {
  private static final ParticipantConfig SHARDS = ParticipantConfig.DEFAULT;

  /// A waiter's longest pause between two searches, and a few ticks.
  private static final long DETECTION_MILLIS = 4 * SHARDS.reportWaitMillis() + 50;

  private final FakeCluster cluster = new FakeCluster(CoordinatorConfig.DEFAULT, SHARDS);

  private static TxnCommand lock(String key) {
    return new TxnCommand.Lock(List.of(Key.of(key)), LockMode.EXCLUSIVE, WaitPolicy.WAIT);
  }

  @ParameterizedTest
  @CsvSource({"true, a1", "true, b1", "false, a1", "false, b1"})
  void anInheritedLockLastsUntilTheTransactionEnds(boolean replay, String key) {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(lock("a1"), TxnResult.Locked.class);
    holder.say(lock("b1"), TxnResult.Locked.class);
    Session waiter = cluster.begin(Isolation.SERIALIZABLE);
    waiter.say(lock(key));

    holder.say(new TxnCommand.Restart(replay), TxnResult.Done.class);
    cluster.pass(3 * SHARDS.heartbeatTimeoutMillis());

    assertThat(waiter.last()).isNull();
    assertThat(waiter.coordinator().waitsFor()).containsExactly(holder.coordinator().ref());
    assertThat(holder.say(commit())).isInstanceOf(TxnResult.Committed.class);
    assertThat(waiter.last()).isInstanceOf(TxnResult.Locked.class);
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "true, true"})
  void aDeadlockThroughInheritedLocksEndsWithinOneSearchInterval(
      boolean olderRestarts, boolean youngerRestarts) {
    Session older = cluster.begin(Isolation.SERIALIZABLE);
    Session younger = cluster.begin(Isolation.SERIALIZABLE);
    Stream.of("a1", "b1").forEach(key -> older.say(lock(key), TxnResult.Locked.class));
    Stream.of("a2", "c1").forEach(key -> younger.say(lock(key), TxnResult.Locked.class));
    if (olderRestarts) {
      older.say(new TxnCommand.Restart(true), TxnResult.Done.class);
    }
    if (youngerRestarts) {
      younger.say(new TxnCommand.Restart(false), TxnResult.Done.class);
    }

    older.say(lock("c1"));
    younger.say(lock("b1"));
    cluster.pass(DETECTION_MILLIS);

    assertDeadlockVictim(younger);
    assertThat(older.coordinator().lockMode(Key.of("c1"))).isEqualTo(LockMode.EXCLUSIVE);
  }

  @Test
  void aDeadlockThroughTheLateRequestOfAnEarlierAttemptIsFoundBeforeTheNextHeartbeat() {
    Session older = cluster.begin(Isolation.SERIALIZABLE);
    Session younger = cluster.begin(Isolation.SERIALIZABLE);
    Stream.of("a1", "b2").forEach(key -> older.say(lock(key), TxnResult.Locked.class));
    younger.say(lock("c1"), TxnResult.Locked.class);
    TxnRef earlier = Objects.requireNonNull(older.coordinator().ref());
    older.say(new TxnCommand.Restart(true), TxnResult.Done.class);
    cluster.pass(20);
    cluster
        .shardOf("b1")
        .ask(
            new Request.Lock(
                earlier, List.of(Key.of("b1")), LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0));

    older.say(lock("c1"));
    younger.say(lock("b1"));
    cluster.pass(DETECTION_MILLIS);

    assertDeadlockVictim(younger);
  }

  @Test
  void aLateReleaseOfTheEarlierAttemptLeavesAnInheritedLock() {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(lock("b1"), TxnResult.Locked.class);
    TxnRef earlier = Objects.requireNonNull(holder.coordinator().ref());
    holder.say(new TxnCommand.Restart(true), TxnResult.Done.class);
    cluster.pass(20);

    FakeShard shard = cluster.shardOf("b1");
    shard.ask(new Request.Release(earlier));

    assertThat(shard.participant().lockHolders()).containsExactly(holder.coordinator().ref());
  }

  @Test
  void anInheritedLockOfADeadRouterExpires() {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(lock("b1"), TxnResult.Locked.class);
    holder.say(new TxnCommand.Restart(true), TxnResult.Done.class);
    cluster.pass(20);
    holder.dieAfter(0);

    assertThat(cluster.begin(Isolation.SERIALIZABLE).await(lock("b1")))
        .isInstanceOf(TxnResult.Locked.class);
  }

  private static void assertDeadlockVictim(Session session) {
    assertThat(session.last())
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            restart -> assertThat(restart.conflict().kind()).isEqualTo(Conflict.Kind.DEADLOCK));
  }
}
