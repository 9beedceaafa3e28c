package io.halcyon.node.replica.state;

import static io.halcyon.node.testing.Requests.getStale;
import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Transactions.read;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.Transactions;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnRef;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is closed pushes transactions, so it follows the clock closely only for those who need that
/// (docs/internals/two-phase-commit.md#contention).
class ClosedTimestampPolicyTest {
  @TempDir Path directory;

  /// Returns whether a transaction that takes so long, while another key is written, may commit at
  /// its snapshot.
  private static boolean keepsItsSnapshot(TestShard shard, long millis) {
    shard.transact(1, read(txn("z"), 0, "z"));
    shard.elapse(2_000);
    TxnRef txn = txn("mine");
    long snapshot = shard.transact(1, read(txn, 0, "read")).as(Response.Rows.class).readAt();
    shard.elapse(millis);
    shard.write(1, put("other", "1"));
    Request prepare = new Request.Prepare(txn, List.of(set("mine", "1")), snapshot);
    return shard.transact(1, prepare).as(Response.Prepared.class).at() == snapshot;
  }

  @Test
  void aTransactionOfSomeSecondsIsNotPushed() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      assertThat(keepsItsSnapshot(shard, 4_000)).isTrue();
    }
  }

  @Test
  void oneThatTakesLongerIs() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      assertThat(keepsItsSnapshot(shard, 6_000)).isFalse();
    }
  }

  @Test
  void aWatchIsNeverToldOfAMomentLongPast() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, read(txn("z"), 0, "z"));
      shard.elapse(6_000);
      long written = shard.write(1, put("a", "1")).timestamp();
      shard.elapse(200);

      assertThat(shard.replica(1).resolvedTimestamp()).isGreaterThanOrEqualTo(written);
    }
  }

  @Test
  void aWatchSeesASingleWriteAtOnceUnlessTransactionsWrite() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.elapse(2_000);
      shard.transact(1, read(txn("z"), 0, "z"));
      long alone = shard.write(1, put("a", "1")).timestamp();
      assertThat(shard.replica(1).resolvedTimestamp()).isGreaterThanOrEqualTo(alone);

      shard.transact(1, Transactions.commitOnePhase(txn("b"), set("b", "1")));
      long beside = shard.write(1, put("a", "2")).timestamp();
      assertThat(shard.replica(1).resolvedTimestamp()).isLessThan(beside);
      shard.elapse(100);
      assertThat(shard.replica(1).resolvedTimestamp()).isGreaterThanOrEqualTo(beside);
    }
  }

  @Test
  void transactionsHaveTimeAgainWhenNobodyWatchesAnyMore() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      var _ = shard.replica(1).resolvedTimestamp();
      for (int i = 0; i < 3; i++) {
        shard.transact(1, read(txn("z"), 0, "z"));
        shard.elapse(4_000);
      }
      assertThat(keepsItsSnapshot(shard, 1_000)).isTrue();
    }
  }

  @Test
  void followersServeStaleReadsOnceOneHasComeToTheLeader() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.transact(1, read(txn("z"), 0, "z"));
      shard.elapse(6_000);
      shard.write(1, put("a", "1"));
      shard.elapse(200);
      assertThat(shard.read(2, getStale("a", 3_000)).failure())
          .isInstanceOf(Failure.NotLeader.class);

      assertThat(shard.read(1, getStale("a", 3_000)).value()).isEqualTo("1");
      shard.write(1, put("b", "1"));

      assertThat(shard.read(2, getStale("a", 3_000)).value()).isEqualTo("1");
    }
  }
}
