package io.halcyon.node.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.sql.fragment.SampleRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A pushed-down page that outlasts its timeout is evaluated once. Time is virtual.
class SlowPageTest {
  private static final int TIMEOUT_MILLIS = 200;

  private final List<Caller> callers = new ArrayList<>();
  private TestShard shard;
  private long readAt;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    shard = TestShard.led(directory, 1);
    readAt = shard.write(1, Requests.put("a", "1")).timestamp();
  }

  @AfterEach
  void close() {
    shard.close();
  }

  /// The evaluation of these pages asks once whether its first caller still waits. That is where
  /// the test acts.
  private static final class Caller implements Reply {
    final Answer answer = new Answer();
    final Runnable meanwhile;
    boolean disconnected;
    boolean sending = true;
    boolean evaluated;

    Caller(Runnable meanwhile) {
      this.meanwhile = meanwhile;
    }

    @Override
    public boolean isAbandoned() {
      if (sending && !evaluated) {
        evaluated = true;
        meanwhile.run();
      }
      return disconnected;
    }

    @Override
    public void ok(byte[] body) {
      answer.ok(body);
    }

    @Override
    public void fail(Failure failure) {
      answer.fail(failure);
    }
  }

  private void send(String end, Runnable meanwhile) {
    byte[] body =
        Call.newBuilder()
            .setShardFragment(
                ShardFragmentRequest.newBuilder()
                    .setStart(Requests.stored("a"))
                    .setEnd(Requests.stored(end))
                    .setReadTimestamp(readAt)
                    .setFragment(ByteString.copyFrom(new SampleRequest(1, 1, 0).toBytes())))
            .build()
            .toByteArray();
    Caller caller = new Caller(meanwhile);
    callers.add(caller);
    shard
        .replica(1)
        .read(
            new OpRequest(1, OpKind.READ_CALL, 1, 0, TIMEOUT_MILLIS, body, 0, body.length), caller);
    caller.sending = false;
  }

  private void probe(long snapshot) {
    shard
        .replica(1)
        .transact(
            new OpRequest(1, OpKind.TXN_CALL, 1, snapshot, TIMEOUT_MILLIS, new byte[0], 0, 0),
            new Answer());
  }

  private long evaluations() {
    shard.settle();
    return callers.stream().filter(caller -> caller.evaluated).count();
  }

  @Test
  void aRepeatedRequestJoinsTheEvaluationAndExtendsIt() {
    send(
        "b",
        () -> {
          for (int retry = 0; retry < 3; retry++) {
            shard.pass(TIMEOUT_MILLIS + 1);
            send("b", () -> {});
          }
        });

    assertThat(evaluations()).isEqualTo(1);
    assertThat(callers)
        .hasSize(4)
        .allMatch(caller -> caller.answer.result().getShardFragment().getRowsRead() == 1);
  }

  @Test
  void otherPagesAndLaterRequestsAreEvaluatedThemselves() {
    send("b", () -> send("c", () -> {}));
    send("b", () -> {});

    assertThat(evaluations()).isEqualTo(3);
  }

  @Test
  void probesKeepAnEvaluationGoing() {
    send(
        "b",
        () -> {
          for (int i = 0; i < 6; i++) {
            shard.pass(TIMEOUT_MILLIS / 2);
            probe(readAt);
          }
        });

    assertThat(evaluations()).isEqualTo(1);
    assertThat(callers.getFirst().answer.succeeded()).isTrue();
  }

  @Test
  void anEvaluationEndsOneTimeoutAfterTheLastProbeOfItsSnapshot() {
    send(
        "b",
        () -> {
          probe(readAt);
          shard.pass(TIMEOUT_MILLIS + 1);
          probe(0);
          probe(readAt + 1);
        });

    assertThat(callers.getFirst().answer.failure()).isInstanceOf(Failure.DeadlineExceeded.class);
  }

  @Test
  void anEvaluationEndsWithItsStream() {
    send("b", () -> callers.getFirst().disconnected = true);

    assertThat(callers.getFirst().answer.failure()).isInstanceOf(Failure.DeadlineExceeded.class);
  }
}
