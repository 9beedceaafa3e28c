package io.halcyon.node.replica.read;

import static io.halcyon.node.testing.Requests.put;
import static io.halcyon.node.testing.Transactions.prepare;
import static io.halcyon.node.testing.Transactions.read;
import static io.halcyon.node.testing.Transactions.set;
import static io.halcyon.node.testing.Transactions.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.TxnCodec;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerReadsTest {
  private static final int AGE_MILLIS = 1_000;

  @TempDir Path directory;

  private static Answer send(TestShard shard, int node, byte[] call) {
    Answer answer = new Answer();
    shard
        .replica(node)
        .followerRead(
            Requests.request(OpKind.FOLLOWER_READ, OpBodyCodec.followerRead(AGE_MILLIS, call)),
            answer);
    shard.replica(node).startEvaluation();
    shard.settle();
    return answer;
  }

  private static Answer readStale(TestShard shard, int node, String key) {
    long readAt = HlcTimestamp.packMillis(shard.node(node).time().millis() - AGE_MILLIS);
    return send(shard, node, TxnCodec.encode(read(txn("reader"), readAt, key)));
  }

  private static long version(Answer answer) {
    return ((Response.Rows) TxnCodec.decodeResponse(answer.body()))
        .rows()
        .getFirst()
        .version()
        .timestamp();
  }

  @Test
  void anIdleLeaderClosesTimestampsOnlyWhileItIsAskedTo() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      long written = shard.write(1, put("a", "1")).timestamp();
      shard.elapse(2_000);
      assertThat(readStale(shard, 2, "a").failure()).isInstanceOf(Failure.NotLeader.class);

      assertThat(send(shard, 1, new byte[0]).succeeded()).isTrue();
      shard.elapse(5_000);
      shard.write(1, put("a", "2"));
      assertThat(version(readStale(shard, 2, "a"))).isEqualTo(written);

      shard.elapse(60_000);
      assertThat(readStale(shard, 2, "a").failure()).isInstanceOf(Failure.NotLeader.class);
    }
  }

  @Test
  void anIntentOrALagRefersToTheLeader() throws IOException {
    try (TestShard shard = TestShard.led(directory, 3)) {
      long written = shard.write(1, put("a", "1")).timestamp();
      shard.transact(1, prepare(txn("b"), set("b", "1"))).as(Response.Prepared.class);
      send(shard, 1, new byte[0]);
      shard.partition(3);
      shard.elapse(2_000);

      assertThat(version(readStale(shard, 2, "a"))).isEqualTo(written);
      assertThat(readStale(shard, 2, "b").failure()).isInstanceOf(Failure.NotLeader.class);
      assertThat(readStale(shard, 3, "a").failure()).isInstanceOf(Failure.NotLeader.class);
      assertThat(version(readStale(shard, 1, "a"))).isEqualTo(written);
    }
  }
}
