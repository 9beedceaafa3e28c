package io.halcyon.node.replica.txn;

import static io.halcyon.node.testing.Transactions.commitOnePhase;
import static io.halcyon.node.testing.Transactions.lock;
import static io.halcyon.node.testing.Transactions.prepare;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Write;
import io.halcyon.txnwire.TxnCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParticipantCallQueueTest {
  @TempDir Path directory;

  private final List<String> outcomes = new ArrayList<>();

  private static Request largePrepare(String prefix) {
    return prepare(
        txn(prefix),
        IntStream.range(0, 600)
            .mapToObj(i -> set(prefix + i, "v".repeat(40)))
            .toArray(Write[]::new));
  }

  /// Queues a call whose outcome is added to `outcomes`. Nothing is evaluated yet.
  private void queue(
      TestShard shard, String name, Request request, int deadlineMillis, boolean abandoned) {
    byte[] body = TxnCodec.encode(request);
    Reply reply =
        new Reply() {
          @Override
          public void ok(byte[] response) {
            outcomes.add(name);
          }

          @Override
          public void fail(Failure failure) {
            outcomes.add(name + " " + failure.getClass().getSimpleName());
          }

          @Override
          public boolean isAbandoned() {
            return abandoned;
          }
        };
    shard
        .replica(1)
        .transact(
            new OpRequest(1, OpKind.TXN_CALL, 1, 1, deadlineMillis, body, 0, body.length), reply);
  }

  @Test
  void aShortCommitOvertakesTheChunksOfLargeOnes() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      for (String name : List.of("a", "b", "c")) {
        queue(shard, name, largePrepare(name), 60_000, false);
      }
      queue(shard, "short", commitOnePhase(txn("s"), set("s", "1")), 60_000, false);

      shard.replica(1).startEvaluation();
      shard.settle();

      assertThat(outcomes).containsExactly("short", "a", "b", "c");
    }
  }

  @Test
  void callsWhoseCallersHaveGivenUpAreNotEvaluated() throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      queue(shard, "lock", lock(txn("k"), "k"), 60_000, true);
      queue(shard, "abandoned", largePrepare("a"), 60_000, true);
      queue(shard, "late", largePrepare("b"), 50, false);
      shard.pass(51);

      shard.replica(1).startEvaluation();
      shard.settle();

      assertThat(outcomes)
          .containsExactly(
              "abandoned DeadlineExceeded", "lock DeadlineExceeded", "late DeadlineExceeded");
      assertThat(shard.transact(1, lock(txn("other"), "k", "a1", "b1")).response())
          .isInstanceOf(Response.Locked.class);
    }
  }

  @Test
  void onlyTheLeaderConfirmsAProbeAndItNeedsNoEvaluation() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      Answer atLeader = new Answer();
      Answer atFollower = new Answer();

      shard.replica(1).transact(Requests.request(OpKind.TXN_CALL, new byte[0]), atLeader);
      shard.replica(2).transact(Requests.request(OpKind.TXN_CALL, new byte[0]), atFollower);

      assertThat(atLeader.body()).isEmpty();
      assertThat(atFollower.failure()).isInstanceOf(Failure.NotLeader.class);

      Answer afterResigning = new Answer();
      var _ = shard.replica(1).resign(shard.node(2).id());
      shard.replica(1).transact(Requests.request(OpKind.TXN_CALL, new byte[0]), afterResigning);
      assertThat(afterResigning.succeeded()).isFalse();
    }
  }
}
