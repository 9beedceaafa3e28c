package io.halcyon.node.replica.txn;

import static io.halcyon.node.testing.Transactions.key;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txnwire.LoadClass;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockMemoryLimiterTest {
  @Test
  void bulkWorkLeavesATenthToOtherTransactions() {
    LockMemoryLimiter limiter = new LockMemoryLimiter(10_000_000);
    limiter.newReservation().forceResize(8_900_000);
    Request lock =
        new Request.Lock(
            txn("a"),
            IntStream.range(0, 1000).mapToObj(i -> key("k" + i)).toList(),
            LockMode.EXCLUSIVE,
            Request.WaitPolicy.WAIT,
            0);

    assertThat(limiter.check(lock, LoadClass.BULK)).isInstanceOf(Failure.TxnTooLarge.class);
    assertThat(limiter.check(lock, LoadClass.KEYED)).isNull();
  }
}
