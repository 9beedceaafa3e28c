package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A leader whose HLC is further ahead of its physical clock than the bound's lead, as after a
/// failover from a node with a faster clock. No renewal then covers a later reading of the HLC.
class BoundRenewalTest {
  private static final Key KEY = Key.of("k");
  private static final TxnRef TXN = new TxnRef(new TxnId(new RequestId(1, 0, 20_000), 1, 0), KEY);

  static Stream<Request> requestsAtTheLeadersTime() {
    return Stream.concat(
        Stream.of(LockMode.values())
            .map(mode -> new Request.Lock(TXN, List.of(KEY), mode, Request.WaitPolicy.WAIT, 0)),
        Stream.of(
            new Request.Read(TXN.id(), 0, List.of(Span.point(KEY)), 0, false, List.of()),
            new Request.Status(TXN),
            new Request.CommitOnePhase(
                TXN,
                List.of(new Write(KEY, new Value(new byte[] {1}, 0), Write.BLIND)),
                List.of(new Request.Check(Span.point(Key.of("other")), 1)),
                0,
                true,
                Value.EMPTY,
                List.of())));
  }

  @ParameterizedTest
  @MethodSource("requestsAtTheLeadersTime")
  void aRequestNeedsOneRenewalWhenTheHlcLeadsTheBound(Request request) {
    FakeShard shard = new FakeShard();
    shard.observe(shard.now() + HlcTimestamp.packMillis(1_400));

    assertThat(shard.answer(request)).isNotNull();
    assertThat(shard.renewalCount()).isOne();
  }
}
