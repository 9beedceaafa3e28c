package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LargeAnswersTest {
  private static final Key KEY = Key.of("k");
  private final FakeShard shard = new FakeShard();

  @Test
  void aStepThatWakesManyReadsOfLargeValuesAnswersSomeAndRefusesTheRest() {
    shard.hold();
    TxnRef writer = new TxnRef(new TxnId(new RequestId(1, 0, 20_001), 1, 0), KEY);
    Write write = new Write(KEY, new Value(new byte[1 << 20], 0), Write.BLIND);
    shard.ask(
        new Request.CommitOnePhase(
            writer, List.of(write), List.of(), 0, true, Value.EMPTY, List.of()));
    Request read = new Request.Read(null, 0, List.of(Span.point(KEY)), 0, false, List.of());
    List<Long> calls = Stream.generate(() -> shard.ask(read)).limit(100).toList();

    shard.land();

    assertThat(calls.subList(0, 8))
        .allSatisfy(call -> assertThat(shard.answer(call)).isInstanceOf(Response.Rows.class));
    assertThat(calls.subList(8, 100))
        .allSatisfy(call -> assertThat(shard.refusal(call)).isInstanceOf(Failure.Overloaded.class));
    assertThat(shard.answer(read)).isInstanceOf(Response.Rows.class);
  }
}
