package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SequenceAllocatorTest {
  private static final Key KEY = Key.of("s");
  private static final SequenceSpec UP = new SequenceSpec(1, 1, 1, Long.MAX_VALUE, false);

  private final FakeShard shard = new FakeShard();
  private long requests;

  private TxnRef txn() {
    return new TxnRef(new TxnId(new RequestId(1, ++requests, 12_000), 1, 0), KEY);
  }

  private SequenceState answer(Request request) {
    Response response = Objects.requireNonNull(shard.answer(request));
    List<Row> rows =
        response instanceof Response.Locked locked
            ? locked.rows()
            : ((Response.Rows) response).rows();
    return SequenceState.of(Objects.requireNonNull(rows.getFirst().version().value()).bytes());
  }

  private long next(SequenceSpec spec) {
    return spec.take(answer(new Request.NextValues(txn(), spec, 1)), 1).first();
  }

  /// Returns how many versions that has written.
  private int takeUpTo(long last, SequenceSpec spec) {
    Set<Long> versions = new HashSet<>();
    for (long value = 1; value <= last; value++) {
      assertThat(next(spec)).isEqualTo(value);
      versions.add(shard.state().newest(KEY).timestamp());
    }
    return versions.size();
  }

  @Test
  void aBusySequenceIsLoggedOnceInAThousandValues() {
    assertThat(takeUpTo(10_000, UP)).isLessThan(SequenceAllocator.EXACT_CALLS + 15);
    assertThat(answer(new Request.NextValues(txn(), UP, 0)))
        .isEqualTo(new SequenceState(10_000, true));
    shard.elect();
    assertThat(next(UP)).isBetween(10_001L, 11_025L);
  }

  @Test
  void aQuietSequenceSkipsNothingAtALeaderChange() {
    takeUpTo(5, UP);
    Request sixth = new Request.NextValues(txn(), UP, 1);
    SequenceState first = answer(sixth);
    shard.elect();
    assertThat(answer(sixth)).isEqualTo(first);
    assertThat(next(UP)).isEqualTo(7);
  }

  @Test
  void anIdleSequenceIsWrittenBack() {
    takeUpTo(100, UP);

    shard.pass(2 * FakeShard.CONFIG.heartbeatTimeoutMillis());

    shard.elect();
    assertThat(next(UP)).isEqualTo(101);
  }

  @Test
  void aRepeatedRequestSkipsNothing() {
    takeUpTo(100, UP);
    Request request = new Request.NextValues(txn(), UP, 1);
    SequenceState first = answer(request);
    assertThat(answer(request)).isEqualTo(first);
    assertThat(next(UP)).isEqualTo(102);
  }

  @Test
  void aLockSeesTheExactStateAndStopsTheSequence() {
    takeUpTo(100, UP);
    TxnRef holder = txn();
    assertThat(
            answer(
                    new Request.Lock(
                        holder, List.of(KEY), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT, 0))
                .last())
        .isEqualTo(100);
    assertThat(shard.answer(new Request.NextValues(txn(), UP, 1))).isNull();
    shard.ask(new Request.Release(holder));
    assertThat(next(UP)).isEqualTo(102);
  }

  @Test
  void anotherIncrementContinuesFromTheLastValue() {
    takeUpTo(100, UP);
    assertThat(next(new SequenceSpec(1, 1_000, 1, Long.MAX_VALUE, false))).isEqualTo(1_100);
    shard.elect();
    assertThat(next(UP)).isGreaterThan(1_100);
  }

  @Test
  void aSequenceEndsOrCyclesAtItsLimit() {
    SequenceSpec ending = new SequenceSpec(1, 1, 1, 200, false);
    takeUpTo(200, ending);
    assertThat(ending.take(answer(new Request.NextValues(txn(), ending, 1)), 1).count()).isZero();
    assertThat(next(new SequenceSpec(1, 1, 1, 200, true))).isOne();
  }

  @Test
  void aLeaderThatIsCutOffStopsAtItsBound() {
    takeUpTo(100, UP);
    shard.cutOff();
    shard.observe(shard.now() + HlcTimestamp.packMillis(5_000));
    assertThat(shard.answer(new Request.NextValues(txn(), UP, 1))).isNull();
  }
}
