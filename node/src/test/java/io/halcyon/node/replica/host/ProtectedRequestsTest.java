package io.halcyon.node.replica.host;

import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shard remembers requests for as long as a router protects them.
class ProtectedRequestsTest {
  @TempDir Path directory;

  @Test
  void aProtectedRequestCommitsOnceAfterAnHourAndIsForgottenAfterwards() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      TxnRef early = txn("b");
      TxnRef late = txn("a");
      Response first = shard.transact(1, commitOnePhase(early, set("b", "1"))).response();
      assertThat(shard.node(2).store().forgottenBeforeMillis()).isPositive();
      shard.cluster(state ->
          state.addHolds(
              HistoryHold.newBuilder().setRequestMillis(early.id().request().createdMillis())));
      shard.transact(1, lock(late, "a"));

      for (int seconds = 0; seconds < 3_600; seconds += 4) {
        shard.tick(4_000);
        assertThat(shard.transact(1, new Request.Heartbeat(late, List.of())).response())
            .isInstanceOf(Response.Done.class);
      }

      assertThat(shard.transact(1, commitOnePhase(early, set("b", "2"))).response())
          .isEqualTo(first);
      Request commit = commitOnePhase(late, set("a", "1"));
      assertThat(shard.transact(1, commit).as(Response.Ended.class).outcome())
          .isInstanceOf(TxnOutcome.Committed.class);
      shard.cluster(ClusterState.Builder::clearHolds);
      shard.elapse(2_000);
      assertThat(shard.transact(1, commit).response()).isInstanceOf(Response.TooOld.class);
    }
  }

  @Test
  void onlyANodeWithoutItsLivenessLeaseAssumesTheLongestProtection() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      shard.node(2).lease().followOnly();
      assertThat(shard.replica(2).protectedRequestsFrom()).isEqualTo(Long.MAX_VALUE);
      shard.node(2).lease().lose();
      assertThat(shard.replica(2).protectedRequestsFrom())
          .isEqualTo(Math.max(0, shard.node(2).time().millis() - Duration.ofHours(25).toMillis()));
    }
  }
}
