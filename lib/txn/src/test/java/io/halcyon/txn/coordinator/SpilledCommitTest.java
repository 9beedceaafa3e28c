package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static io.halcyon.txn.fake.FakeCluster.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction of 900 spilled writes, which are prepared in batches of 100.
class SpilledCommitTest {
  private static final int KEYS = 900;
  private static final Span ALL = new Span(Key.of("a"), Key.of("d"));

  private final FakeCluster cluster = new FakeCluster();

  private static String key(int row) {
    return "%c%03d".formatted('a' + row * 3 / KEYS, row);
  }

  private Session large(String value) {
    Session txn = cluster.begin(Isolation.READ_COMMITTED);
    txn.say(new TxnCommand.NewSnapshot());
    txn.say(TestCommands.get("a"));
    for (int i = 0; i < KEYS; i++) {
      txn.say(put(key(i * 7 % KEYS), value));
      if (i % 200 == 0) {
        txn.spill();
      }
    }
    return txn;
  }

  private Session locking(int row) {
    Session holder = cluster.begin(Isolation.SERIALIZABLE);
    holder.say(
        new TxnCommand.Lock(List.of(Key.of(key(row))), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT),
        TxnResult.Locked.class);
    return holder;
  }

  private List<String> stored() {
    Session reader = cluster.begin(Isolation.SNAPSHOT);
    reader.say(new TxnCommand.Scan(ALL, 2 * KEYS, false));
    cluster.pass(200);
    return rows(reader.last());
  }

  @Test
  void eachWriteIsPreparedOnceAndEachShardResolvesOnce() {
    Session txn = large("x");

    txn.say(commit(), TxnResult.Committed.class);

    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(9);
    assertThat(txn.sent(Request.ResolveAll.class)).isEqualTo(3);
    assertThat(txn.coordinator().isFinished()).isTrue();
    assertThat(cluster.intentCount()).isZero();
    assertThat(cluster.recordCount()).isZero();
    assertThat(stored()).hasSize(KEYS);
  }

  @Test
  void aConflictEndsItAtThatBatchAndOnlyWhatWasSentIsRemoved() {
    Session txn = large("x");
    cluster.put(key(250), "other");

    txn.say(commit(), TxnResult.MustRestart.class);

    assertThat(txn.sent(Request.Prepare.class)).isEqualTo(3);
    assertThat(txn.sent(Request.ResolveAll.class)).isOne();
    assertThat(cluster.intentCount()).isZero();
    assertThat(stored()).containsExactly("a250=other");
  }

  @Test
  void aBatchThatWaitsHoldsBackTheRest() {
    Session holder = locking(450);
    Session txn = large("x");

    assertThat(txn.say(commit())).isNull();
    cluster.pass(200);
    assertThat(cluster.intentCount()).isEqualTo(400);
    holder.say(new TxnCommand.Rollback());
    cluster.pass(200);

    assertThat(txn.last()).isInstanceOf(TxnResult.Committed.class);
    assertThat(stored()).hasSize(KEYS);
  }

  @Test
  void aReaderPushesItOnceForAllPages() {
    var _ = locking(450);
    assertThat(large("x").say(commit())).isNull();
    cluster.pass(100);
    Session reader = cluster.begin(Isolation.SNAPSHOT);

    for (int row = 0; row < 250; row += 50) {
      reader.say(new TxnCommand.Scan(new Span(Key.of(key(row)), Key.of(key(row + 50))), 50, false));
      cluster.pass(50);
      assertThat(rows(reader.last())).isEmpty();
    }

    assertThat(reader.sent(Request.Push.class)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 9, 10, 12})
  void aRouterThatDiesLeavesAllOrNothing(int sends) {
    Session txn = large("x");
    txn.dieAfter(sends);

    txn.say(commit());
    cluster.pass(6_000);

    assertThat(txn.dead()).isTrue();
    assertThat(stored()).hasSize(sends > 9 ? KEYS : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ownWritesAreReadBackInBoundedAnswers(boolean reverse) {
    Session txn = large("x".repeat(4_000));
    List<Row> all = new ArrayList<>();

    for (List<Span> left = List.of(ALL); !left.isEmpty(); ) {
      TxnResult.Rows page =
          txn.say(
              new TxnCommand.Ranges(left, 100, Integer.MAX_VALUE, reverse, false),
              TxnResult.Rows.class);
      assertThat(page.rows()).hasSizeBetween(1, 300);
      all.addAll(page.rows());
      left = page.rest();
    }
    TxnResult.Rows scan =
        txn.say(new TxnCommand.Scan(ALL, KEYS, reverse, 10_000), TxnResult.Rows.class);

    assertThat((reverse ? all.reversed() : all).stream().map(Row::key))
        .hasSize(KEYS)
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(scan.rows()).isEqualTo(all.subList(0, 2));
    assertThat(scan.truncated()).isTrue();
  }

  /// The commit reads the files about 70 times.
  @Test
  void aDamagedFileCommitsNoPart() {
    Session txn = large("x");
    txn.files().corruptRead(30);

    assertThatThrownBy(() -> txn.say(commit())).hasMessageContaining("corrupted");
    // A router would drop the coordinator here. In this test it still receives the responses in
    // flight.
    Throwable later = catchThrowable(() -> cluster.pass(100));

    assertThat(later == null || later instanceof IllegalStateException).isTrue();
    assertThat(txn.sent(Request.Commit.class)).isZero();
    assertThat(txn.sent(Request.Forget.class)).isZero();
    assertThat(stored()).isEmpty();
  }

  @Test
  void anAllowanceCoversOnlyWritesThatAStepWouldAccept() {
    Session txn = locking(0);
    Value large = new Value(new byte[1 << 20], 0);

    assertThat(bufferAllowed(txn, "b", large)).isEqualTo(255);
    assertThat(bufferAllowed(txn, "a", FakeCluster.value("x"))).isEqualTo(1_024);
    assertThat(rows(txn.say(TestCommands.get("a1")))).containsExactly("a1=x");

    txn.say(new TxnCommand.Put(Key.of("c"), large), TxnResult.Failed.class);
    assertThat(bufferAllowed(txn, "c", FakeCluster.value("x"))).isZero();
  }

  @Test
  void onlyACommandMakesATransactionAWriter() {
    Session txn = cluster.begin(Isolation.SERIALIZABLE);
    Value large = new Value(new byte[1 << 20], 0);

    assertThat(bufferAllowed(txn, "b", large)).isEqualTo(3);
    txn.say(new TxnCommand.Put(Key.of("c1"), large), TxnResult.Done.class);
    assertThat(bufferAllowed(txn, "a", Value.EMPTY)).isZero();
    txn.say(new TxnCommand.Put(Key.of("c2"), large), TxnResult.Done.class);

    assertThat(txn.coordinator().isWriter()).isTrue();
  }

  /// Uses up one allowance, and returns the number of writes.
  private static int bufferAllowed(Session txn, String prefix, Value value) {
    WriteAllowance allowance = txn.coordinator().writeAllowance();
    for (int writes = 0; ; writes++) {
      TxnCommand.Put put = new TxnCommand.Put(Key.of(prefix + writes), value);
      if (!allowance.tryTake(put)) {
        return writes;
      }
      txn.coordinator().buffer(put);
    }
  }
}
