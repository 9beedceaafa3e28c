package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockWaitTimeTest {
  private static final Key KEY = Key.of("k");

  private final FakeShard shard = new FakeShard();

  private static TxnRef txn(int number) {
    return new TxnRef(new TxnId(new RequestId(number, 0, 20_000 + number), 1, 0), KEY);
  }

  @Test
  void aCommitReportsItsTimeInTheQueueButNotItsReplication() {
    long free =
        shard.ask(
            new Request.Lock(txn(1), List.of(KEY), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT, 0));
    shard.hold();
    Write write = new Write(KEY, new Value(new byte[] {1}, 0), Write.BLIND);
    long commit =
        shard.ask(
            new Request.CommitOnePhase(
                txn(2), List.of(write), List.of(), 0, true, Value.EMPTY, List.of()));

    shard.pass(20);
    shard.ask(new Request.Release(txn(1)));
    shard.pass(300);
    shard.land();

    assertThat(shard.lockWaitMillis(free)).isZero();
    assertThat(shard.lockWaitMillis(commit)).isEqualTo(20);
  }
}
