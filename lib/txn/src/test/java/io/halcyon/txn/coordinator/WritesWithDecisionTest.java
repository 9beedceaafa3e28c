package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.get;
import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static io.halcyon.txn.fake.FakeCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.fake.FakeShard;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The anchor's own shard writes in the entry that decides.
class WritesWithDecisionTest {
  private static final Key KEY = Key.of("a1");
  private static final TxnRef TXN = new TxnRef(new TxnId(new RequestId(1, 0, 20_000), 1, 0), KEY);
  private final FakeCluster cluster = new FakeCluster();
  private final FakeShard shard = new FakeShard();

  private Session transfer(FakeCluster over) {
    Session txn = over.begin(Isolation.SERIALIZABLE);
    txn.say(get("a1", "b1"));
    txn.say(put("a1", "x"));
    txn.say(put("b1", "y"));
    return txn;
  }

  private List<String> read() {
    return rows(cluster.begin(Isolation.SERIALIZABLE).say(get("a1", "b1")));
  }

  private static Request.Commit decision(long at, long notAfter, long basis) {
    return new Request.Commit(
        TXN, at, notAfter, Value.EMPTY, List.of(new Write(KEY, value("x"), basis)));
  }

  @Test
  void onlyTheOtherShardsPrepareAndResolve() {
    Session txn = transfer(cluster);

    assertThat(txn.say(commit())).isInstanceOf(TxnResult.Committed.class);

    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(1);
    assertThat(txn.sent(Request.Resolve.class)).isEqualTo(1);
    assertThat(read()).containsExactly("a1=x", "b1=y");
    assertThat(cluster.intentCount() + cluster.recordCount()).isZero();
  }

  @Test
  void whatWasReadThereAndHasChangedSinceIsNotOverwritten() {
    Session txn = transfer(cluster);
    cluster.put("a1", "another's");

    assertThat(txn.say(commit()))
        .isInstanceOfSatisfying(
            TxnResult.MustRestart.class,
            lost -> assertThat(lost.conflict().kind()).isEqualTo(Conflict.Kind.WRITE_CHANGED));

    assertThat(read()).containsExactly("a1=another's", "b1=-");
    assertThat(cluster.intentCount()).isZero();
  }

  @Test
  void aDecisionWaitsForTheLocksOfOthers() {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(new TxnCommand.Lock(List.of(KEY), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT));
    Session txn = transfer(cluster);
    assertThat(txn.say(commit())).isNull();

    holder.say(commit());
    cluster.pass(50);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(read()).containsExactly("a1=x", "b1=y");
  }

  @Test
  void itComesAboveEveryReadAndNotAfterWhatWasChecked() {
    long at = shard.now();
    long readAt = at + 1_000;
    shard.answer(new Request.Read(null, readAt, List.of(Span.point(KEY)), 0, false, List.of()));

    assertThat(shard.answer(decision(at, readAt, Write.BLIND)))
        .isInstanceOfSatisfying(
            Response.MustMove.class, move -> assertThat(move.least()).isGreaterThan(readAt));
    assertThat(shard.answer(decision(at, Long.MAX_VALUE, Write.BLIND)))
        .isInstanceOfSatisfying(
            Response.Ended.class,
            ended -> assertThat(ended.outcome()).isEqualTo(new TxnOutcome.Committed(readAt + 1)));
  }

  @Test
  void aRepeatedDecisionIsAnsweredAsTheFirstAndWritesNothing() {
    Response first = shard.answer(decision(shard.now(), Long.MAX_VALUE, Write.BLIND));
    shard.hold();

    assertThat(shard.answer(decision(shard.now(), Long.MAX_VALUE, Write.BLIND))).isEqualTo(first);
    assertThat(shard.inFlight()).isZero();
  }
}
