package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LocksOfOwnWritesTest {
  private static TxnCommand lock(Purpose purpose) {
    return new TxnCommand.Lock(List.of(Key.of("a1")), LockMode.EXCLUSIVE, WaitPolicy.WAIT, purpose);
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void aSearchWaitsForTheLockOfARowThatExistsOnlyInItsOwnWrites(Isolation isolation) {
    FakeCluster cluster = new FakeCluster();
    Session holder = cluster.begin(isolation);
    holder.say(lock(Purpose.KEYS), TxnResult.Locked.class);
    Session writer = cluster.begin(isolation);
    writer.say(put("a1", "mine"));

    assertThat(writer.say(lock(Purpose.ROWS))).as("waits").isNull();
    holder.say(new TxnCommand.Rollback());

    assertThat(writer.last()).isInstanceOf(TxnResult.Locked.class);
    assertThat(writer.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }
}
