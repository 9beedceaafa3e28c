package io.halcyon.txn.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TxnRecordsTest {
  private static final Key OTHER = Key.of("other");
  private final FakeShard shard = new FakeShard();

  @Test
  void thoseThatHaveEndedTakeNoRoomAmongWhoWasHeardOf() {
    answer(new Request.Prepare(txn(1), writes(Key.of("k")), 0));
    for (int i = 1; i <= FakeShard.CONFIG.heardMax(); i++) {
      answer(
          new Request.CommitOnePhase(
              txn(2 * i), writes(OTHER), List.of(), 0, true, Value.EMPTY, List.of()));
      TxnRef elsewhere = txn(2 * i + 1);
      long at = ((Response.Prepared) answer(new Request.Prepare(elsewhere, writes(OTHER), 0))).at();
      answer(new Request.Resolve(elsewhere, List.of(OTHER), new TxnOutcome.Committed(at), true));
    }
    shard.pass(FakeShard.CONFIG.heartbeatTimeoutMillis() + 10);

    assertThat(answer(new Request.Push(txn(1), 0, 0)))
        .isEqualTo(
            new Response.Ended(
                txn(1), new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR_SILENT), null));
  }

  @Test
  void aCommitRecordCountsAlthoughATokenMoveBroughtAnotherOutcomeOfItsRequestId() {
    TxnRef txn = txn(1);
    RequestId id = txn.id().request();
    long at = ((Response.Prepared) answer(new Request.Prepare(txn, writes(OTHER), 0))).at();
    answer(new Request.Commit(txn, at, Value.EMPTY));

    shard
        .state()
        .apply(
            new Change.RememberRequest(
                id, OTHER, new RequestOutcome(new TxnId(id, 2, 0), at + 1, Value.EMPTY)));

    var committed = new Response.Ended(txn, new TxnOutcome.Committed(at), null);
    assertThat(answer(new Request.Push(txn, 0, 0))).isEqualTo(committed);
    assertThat(answer(new Request.Commit(txn, at, Value.EMPTY))).isEqualTo(committed);
  }

  private static TxnRef txn(int number) {
    return new TxnRef(new TxnId(new RequestId(number, 0, 20_000 + number), 1, 0), Key.of("k"));
  }

  private static List<Write> writes(Key key) {
    return List.of(new Write(key, Value.EMPTY, Write.BLIND));
  }

  private Response answer(Request request) {
    return Objects.requireNonNull(shard.answer(request));
  }
}
