package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An attempt whose request has committed at another router.
class SupersededTest {
  private static final RequestId REQUEST = new RequestId(1, 1, 10_000);
  private static final Key ANCHOR = Key.of("a1");
  private static final TxnCommand LOCK =
      new TxnCommand.Lock(List.of(Key.of("b1")), LockMode.EXCLUSIVE, WaitPolicy.WAIT);

  @Test
  void itLearnsTheAnswerWhoeverHoldsItsKeys() {
    FakeCluster cluster = new FakeCluster();
    Session first = cluster.begin(Isolation.SERIALIZABLE, REQUEST, ANCHOR, 1 << 8);
    first.say(put("b1", "once"));
    TxnResult result = first.say(new TxnCommand.Commit(value("first"), true));
    Session holder =
        cluster.begin(Isolation.SERIALIZABLE, new RequestId(2, 1, 10_000), ANCHOR, 3 << 8);
    assertThat(holder.say(LOCK)).isInstanceOf(TxnResult.Locked.class);

    Session again = cluster.begin(Isolation.SERIALIZABLE, REQUEST, ANCHOR, 2 << 8);
    again.say(LOCK);
    cluster.pass(1_000);
    assertThat(again.last()).isInstanceOf(TxnResult.MustRestart.class);

    again.say(new TxnCommand.Restart());
    assertThat(again.say(LOCK)).isInstanceOf(TxnResult.Locked.class);
    again.say(put("b1", "twice"));
    assertThat(again.say(new TxnCommand.Commit(value("second"), true))).isEqualTo(result);
    assertThat(rows(holder.say(get("b1")))).containsExactly("b1=once");
  }
}
