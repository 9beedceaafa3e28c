package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How a transaction goes on after it has met another's lock.
class LockWaitsTest {
  private final FakeCluster cluster = new FakeCluster();
  private final Session holder = cluster.begin(Isolation.SERIALIZABLE);

  @BeforeEach
  void hold() {
    holder.say(lock(WaitPolicy.WAIT, "b1"));
  }

  private static TxnCommand lock(WaitPolicy policy, String... keys) {
    return new TxnCommand.Lock(Stream.of(keys).map(Key::of).toList(), LockMode.EXCLUSIVE, policy);
  }

  private Session waiter(long lockTimeoutMillis, long idleTimeoutMillis) {
    Session waiter =
        cluster.begin(
            new CoordinatorConfig(
                100,
                1_000,
                10,
                1,
                100,
                10,
                lockTimeoutMillis,
                idleTimeoutMillis,
                300_000,
                300_000,
                10,
                100,
                100,
                100,
                10_000,
                4,
                4,
                2));
    waiter.say(lock(WaitPolicy.WAIT, "b1"));
    return waiter;
  }

  @ParameterizedTest
  @EnumSource(names = {"SERIALIZABLE", "SNAPSHOT"})
  void aPartlyRefusedLockDoesNotHideAChange(Isolation isolation) {
    cluster.put("a1", "old");
    cluster.pass(10);
    Session txn = cluster.begin(isolation);
    txn.say(get("c1"));
    cluster.pass(10);
    cluster.put("a1", "new");
    txn.say(lock(WaitPolicy.NOWAIT, "a1", "b1"), TxnResult.Refused.class);

    assertThat(rows(txn.say(get("a1")))).containsExactly("a1=old");
    txn.say(put("a1", "old and mine"));
    assertThat(txn.say(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void whoHasGivenUpWaitingIsInNobodysWay() {
    Session hasty = waiter(100, 60_000);
    cluster.pass(300);
    assertThat(hasty.last()).isInstanceOf(TxnResult.Refused.class);
    holder.say(commit());
    cluster.pass(10_000);

    assertThat(cluster.begin(Isolation.SERIALIZABLE).say(lock(WaitPolicy.NOWAIT, "b1")))
        .isInstanceOf(TxnResult.Locked.class);
  }

  @Test
  void waitingIsNotIdling() {
    Session waiter = waiter(0, 1_000);
    cluster.pass(1_500);
    holder.say(commit());
    cluster.pass(100);

    assertThat(waiter.last()).isInstanceOf(TxnResult.Locked.class);
    assertThat(waiter.say(put("b1", "x"))).isInstanceOf(TxnResult.Done.class);
  }
}
