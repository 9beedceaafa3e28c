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
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that a commit whose client has left blocks no other transaction.
class AbandonedCommitTest {
  private static final long LIFETIME_MILLIS = 200;

  private final FakeCluster cluster = new FakeCluster();

  private static TxnCommand lock(WaitPolicy policy, String... keys) {
    return new TxnCommand.Lock(
        Arrays.stream(keys).map(Key::of).toList(), LockMode.EXCLUSIVE, policy);
  }

  private Session holding(String key) {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(lock(WaitPolicy.WAIT, key), TxnResult.Locked.class);
    return holder;
  }

  /// Starts to commit writes to the anchor `a1` and to another key.
  private static Session committing(Session txn, String other) {
    txn.say(put("a1", "x"));
    txn.say(put(other, "x"));
    assertThat(txn.say(commit())).isNull();
    return txn;
  }

  private Session shortLived() {
    return cluster.begin(
        new CoordinatorConfig(
            100,
            1_000,
            10,
            1,
            100,
            10,
            0,
            60_000,
            LIFETIME_MILLIS,
            LIFETIME_MILLIS,
            10,
            100,
            100,
            100,
            10_000,
            4,
            4,
            2));
  }

  private void assertFreeWith(String value, String other) {
    assertThat(cluster.intentCount()).isZero();
    Session next = cluster.begin(Isolation.SERIALIZABLE);
    assertThat(next.say(lock(WaitPolicy.NOWAIT, "a1", other))).isInstanceOf(TxnResult.Locked.class);
    assertThat(rows(next.say(get("a1", other))))
        .containsExactlyElementsOf(List.of("a1=" + value, other + "=" + value));
  }

  /// Covers a one-phase commit, the decision and a prepare, each before and after the coordinator
  /// learns which transaction blocks it.
  @ParameterizedTest
  @CsvSource({"a2,a2,0", "a2,a2,100", "b1,a1,0", "b1,a1,100", "b1,b1,0", "b1,b1,100"})
  void itDoesNotWaitForLocks(String other, String held, long afterMillis) {
    Session holder = holding(held);
    Session txn = committing(cluster.begin(Isolation.SERIALIZABLE), other);
    cluster.pass(afterMillis);

    txn.desert();
    cluster.pass(afterMillis == 0 ? 50 : 0);

    assertThat(txn.last()).isEqualTo(new TxnResult.RolledBack());
    holder.say(new TxnCommand.Rollback());
    cluster.pass(50);
    assertFreeWith("-", other);
  }

  @ParameterizedTest
  @CsvSource({"a2,a1", "b1,a1", "b1,b1"})
  void itGoesOnIfNobodyIsInItsWay(String other, String slow) {
    cluster.shardOf(slow).hold();
    Session txn = committing(cluster.begin(Isolation.SERIALIZABLE), other);

    txn.desert();
    cluster.shardOf(slow).land();
    cluster.pass(50);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertFreeWith("x", other);
  }

  @Test
  void itIsToldIfItHasHappenedMeanwhile() {
    Session holder = holding("a1");
    Session txn = committing(cluster.begin(Isolation.SERIALIZABLE), "b1");
    cluster.pass(100);
    cluster.shardOf("a1").hold();
    holder.say(new TxnCommand.Rollback());

    txn.desert();
    cluster.shardOf("a1").land();
    cluster.pass(50);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertFreeWith("x", "b1");
  }

  @ParameterizedTest
  @CsvSource({"a2,a2", "b1,a1"})
  void oneThatOutlivesItsLimitWhileItWaitsLeavesNothing(String other, String held) {
    Session holder = holding(held);
    Session txn = committing(shortLived(), other);

    cluster.pass(LIFETIME_MILLIS + 50);

    assertThat(txn.last()).isInstanceOf(TxnResult.Ambiguous.class);
    holder.say(new TxnCommand.Rollback());
    assertFreeWith("-", other);
  }

  @Test
  void oneThatIsDecidedLongAfterItsLimitIsStillResolved() {
    cluster.shardOf("a1").hold();
    Session txn = committing(shortLived(), "b1");
    cluster.pass(3 * LIFETIME_MILLIS);
    assertThat(txn.last()).isInstanceOf(TxnResult.Ambiguous.class);

    cluster.shardOf("a1").land();
    cluster.pass(50);

    assertThat(cluster.recordCount()).isZero();
    assertFreeWith("x", "b1");
  }
}
