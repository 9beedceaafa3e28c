package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that a transaction that abandons a lock wait leaves no locks, because nothing would
/// release them later.
class LockWaitCancellationTest {
  private static final Key KEY = Key.of("k");
  private final FakeShard shard = new FakeShard();

  private static TxnRef txn(int number, int attempt) {
    return new TxnRef(new TxnId(new RequestId(number, 0, 20_000 + number), 1, attempt), KEY);
  }

  private static Request.Lock lock(TxnRef txn, Key... keys) {
    return new Request.Lock(txn, List.of(keys), LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0);
  }

  @Test
  void aLockThatBecomesFreeIsNotGivenToWhoHasLeft() {
    shard.ask(lock(txn(1, 0), KEY));
    shard.ask(lock(txn(2, 0), KEY));
    long next = shard.ask(lock(txn(3, 0), KEY));

    shard.ask(new Request.Release(txn(2, 0)));
    shard.ask(new Request.Release(txn(1, 0)));

    assertThat(shard.answer(next)).isInstanceOf(Response.Locked.class);
    assertThat(shard.participant().lockHolders()).containsExactly(txn(3, 0));
  }

  @Test
  void norDoesHeTakeAgainWhatHeHadBeforeHeWaited() {
    shard.ask(lock(txn(1, 0), KEY));
    shard.ask(lock(txn(2, 0), Key.of("a"), KEY));

    shard.ask(new Request.Release(txn(2, 0)));

    assertThat(shard.participant().lockHolders()).containsExactly(txn(1, 0));
    assertThat(shard.participant().hasWaiters()).isFalse();
  }

  @Test
  void norWhenHeHasWaitedForAWriteToLand() {
    shard.hold();
    Write write = new Write(KEY, new Value(new byte[] {1}, 0), Write.BLIND);
    shard.ask(
        new Request.CommitOnePhase(
            txn(1, 0), List.of(write), List.of(), 0, true, Value.EMPTY, List.of()));
    shard.ask(lock(txn(2, 0), KEY));

    shard.ask(new Request.Release(txn(2, 0)));
    shard.land();

    assertThat(shard.participant().lockHolders()).isEmpty();
  }

  @Test
  void aLaterAttemptGoesOnWaiting() {
    shard.ask(lock(txn(1, 0), KEY));
    long later = shard.ask(lock(txn(2, 1), KEY));

    shard.ask(new Request.Release(txn(2, 0)));
    shard.ask(new Request.Release(txn(1, 0)));

    assertThat(shard.answer(later)).isInstanceOf(Response.Locked.class);
  }
}
