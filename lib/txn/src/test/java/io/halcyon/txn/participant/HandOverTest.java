package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// How a lock goes from one transaction to the next (docs/internals/two-phase-commit.md#locks).
class HandOverTest {
  private static final Key KEY = Key.of("k");
  private static final Value VALUE = new Value(new byte[] {1}, 0);
  private final FakeShard shard = new FakeShard();

  private static TxnRef txn(int number) {
    return new TxnRef(new TxnId(new RequestId(number, 0, 20_000 + number), 1, 0), KEY);
  }

  private static Request.Prepare prepare(TxnRef txn, Value value) {
    return new Request.Prepare(txn, List.of(new Write(KEY, value, Write.BLIND)), 0);
  }

  private long prepared(TxnRef txn, Value value) {
    return ((Response.Prepared) Objects.requireNonNull(shard.answer(prepare(txn, value)))).at();
  }

  private static Request.Lock lock(TxnRef txn) {
    return new Request.Lock(txn, List.of(KEY), LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0);
  }

  @Test
  void aLockIsHandedOnBeforeTheResolvedIntentHasLandedButTheNextWriteWaits() {
    long at = prepared(txn(1), VALUE);
    long waiting = shard.ask(lock(txn(2)));
    shard.hold();

    shard.ask(new Request.Resolve(txn(1), List.of(KEY), new TxnOutcome.Committed(at), true));

    assertThat(shard.answer(waiting))
        .isInstanceOfSatisfying(
            Response.Locked.class,
            locked -> {
              assertThat(locked.rows()).containsExactly(new Row(KEY, new Version(at, VALUE)));
              assertThat(locked.at()).isGreaterThanOrEqualTo(at);
            });
    assertThat(shard.shown(waiting)).as("what the floor must pass").isEqualTo(at);
    assertThat(shard.answer(lock(txn(3)))).isNull();
    assertThat(shard.participant().awaitsProposal()).isFalse();
    long next = shard.ask(prepare(txn(2), VALUE));
    assertThat(shard.inFlight()).isOne();
    assertThat(shard.participant().awaitsProposal()).isTrue();
    shard.land();
    assertThat(shard.answer(next)).isInstanceOf(Response.Prepared.class);
  }

  @Test
  void whoWaitsInAQueueThatMovesIsToldLate() {
    shard.ask(lock(txn(1)));
    shard.ask(lock(txn(2)));
    long last = shard.ask(lock(txn(3)));

    shard.pass(15);
    shard.ask(new Request.Release(txn(1)));
    shard.pass(15);
    assertThat(shard.answer(last)).isNull();

    shard.pass(15);
    assertThat(shard.answer(last)).isInstanceOf(Response.Waiting.class);
  }

  @Test
  void aValueThatMayHaveExpiredIsToldWhenItHasLanded() {
    long at = prepared(txn(1), new Value(new byte[] {1}, 1));
    long waiting = shard.ask(lock(txn(2)));
    shard.hold();

    shard.ask(new Request.Resolve(txn(1), List.of(KEY), new TxnOutcome.Committed(at), true));

    assertThat(shard.answer(waiting)).isNull();
    assertThat(shard.participant().awaitsProposal()).isTrue();
    shard.land();
    assertThat(shard.answer(waiting)).isInstanceOf(Response.Locked.class);
  }
}
