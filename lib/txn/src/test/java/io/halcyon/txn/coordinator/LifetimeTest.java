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
import org.junit.jupiter.api.Test;

/// Tests the outcome of a transaction whose shard does not respond.
class LifetimeTest {
  private static final long LIFETIME = 500;

  private final FakeCluster cluster =
      new FakeCluster(
          new CoordinatorConfig(
              100, 1_000, 10, 1, 100, 10, 0, 60_000, LIFETIME, 60_000, 10, 100, 100, 100, 10_000, 4,
              4, 2));
  private final Session txn = cluster.begin(Isolation.SERIALIZABLE);

  @Test
  void aCommitWithoutAnAnswerIsAmbiguousInTheEnd() {
    txn.say(put("a1", "x"));
    cluster.shardOf("a1").hold();
    assertThat(txn.say(commit())).isNull();

    cluster.pass(LIFETIME + 200);

    assertThat(txn.last())
        .isInstanceOfSatisfying(
            TxnResult.Ambiguous.class, a -> assertThat(a.txn().anchor()).isEqualTo(Key.of("a1")));
  }

  @Test
  void aLongLifetimeLengthensLockWaitsButNotTheWaitForAShard() {
    FakeCluster patient =
        new FakeCluster(
            new CoordinatorConfig(
                100, 1_000, 10, 1, 100, 10, 0, 3_600_000, 3_600_000, 3_600_000, 10, 100, 100, 100,
                10_000, 4, 4, 2));
    TxnCommand lock =
        new TxnCommand.Lock(List.of(Key.of("b1")), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT);
    Session holder = patient.begin(Isolation.SERIALIZABLE);
    Session waiter = patient.begin(Isolation.SERIALIZABLE);
    Session unanswered = patient.begin(Isolation.SERIALIZABLE);
    holder.say(lock);
    waiter.say(lock);
    unanswered.say(put("a1", "x"));
    patient.shardOf("a1").hold();
    unanswered.say(commit());

    patient.pass(301_000);

    assertThat(unanswered.last()).isInstanceOf(TxnResult.Ambiguous.class);
    assertThat(waiter.last()).isNull();
  }

  @Test
  void aReaderLivesLongerButDoesNotWaitLonger() {
    cluster.pass(2 * LIFETIME);
    // The reader must wait for an entry that is never committed.
    cluster.shardOf("b1").hold();
    Session writer = cluster.begin(Isolation.SERIALIZABLE);
    writer.say(put("b1", "x"));
    writer.say(commit());
    assertThat(txn.say(get("b1"))).isNull();

    cluster.pass(LIFETIME + 200);

    assertThat(txn.last())
        .isInstanceOfSatisfying(
            TxnResult.Failed.class,
            f -> assertThat(f.reason()).isEqualTo(TxnResult.Reason.TIMEOUT));
  }
}
