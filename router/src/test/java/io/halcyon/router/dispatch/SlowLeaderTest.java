package io.halcyon.router.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.load.RetryBudget;
import io.halcyon.core.testing.VirtualLoop;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.router.fake.Deadlines;
import io.halcyon.router.fake.FakeCluster;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A request stays with a slow leader, and leaves a lost one. Time is virtual.
class SlowLeaderTest {
  private static final long CALL_NANOS = Duration.ofSeconds(3).toNanos();

  private final VirtualLoop loop = new VirtualLoop();
  private final FakeCluster cluster = new FakeCluster(3, 1);
  private final ClusterView view = new ClusterView();
  private final Dispatcher dispatcher =
      new Dispatcher(
          view,
          this::link,
          new MessageMemoryPool(1 << 30, loop, loop),
          loop,
          loop,
          RetryConfig.DEFAULT,
          DispatchEvents.NONE);

  /// The node of each attempt.
  private final List<Long> attempts = new ArrayList<>();

  private int probes;
  private boolean confirms = true;
  private boolean overloaded;
  private boolean follows;

  SlowLeaderTest() {
    view.accept(cluster.state());
    Objects.requireNonNull(view.current().route(1)).confirmLeader(1);
  }

  private static final class Caller implements Completion {
    boolean waits = true;
    @Nullable Failure failure;

    @Override
    public void ok(byte[] body) {
      throw new AssertionError("no node responds");
    }

    @Override
    public void failed(Failure why) {
      failure = why;
    }

    @Override
    public boolean isStillAwaited() {
      return waits;
    }
  }

  private NodeLink link(long node) {
    return (_, _, _, millis, _, _, length, handler) -> {
      if (length == 0) {
        probes++;
      } else {
        attempts.add(node);
      }
      loop.execute(() -> serve(length == 0, millis, handler));
    };
  }

  private void serve(boolean probe, int millis, FrameConnection.ReplyHandler handler) {
    if (probe && follows) {
      handler.failed(new Failure.NotLeader(new ShardId(1), null), false);
    } else if (probe && confirms) {
      handler.reply(new byte[0]);
    } else if (overloaded) {
      handler.failed(new Failure.Overloaded("busy", Duration.ofMillis(1)), false);
    } else {
      Deadlines.enforce(
          loop,
          millis,
          handler,
          () -> false,
          () -> handler.failed(new Failure.DeadlineExceeded("late"), true));
    }
  }

  private Caller send(int bytes) {
    Caller caller = new Caller();
    Operation operation =
        new Operation(
            OpKind.TXN_CALL, new byte[bytes], 0, bytes, loop.monotonicNanos() + CALL_NANOS, caller);
    dispatcher.sendToShard(operation.renewDeadlineBy(CALL_NANOS), 1, cluster.epoch());
    return caller;
  }

  @Test
  void smallAndLargeRequestsAreSentOnceToALeaderThatConfirms() {
    List<Caller> callers = List.of(send(10), send(1 << 20));

    loop.pass(60_000);

    assertThat(attempts).containsExactly(1L, 1L);
    assertThat(callers).allMatch(caller -> caller.failure == null);
    assertThat(probes).isLessThanOrEqualTo(60);
  }

  @Test
  void aPushedDownPageStaysWithAFollowerThatAnswersProbesForHalfItsTimeout() {
    follows = true;
    Call page =
        Call.newBuilder()
            .setShardFragment(ShardFragmentRequest.newBuilder().setFollowerRead(true))
            .build();
    var _ =
        new BlockingShardClient(dispatcher, Duration.ofMinutes(1))
            .send(OpKind.READ_CALL, page, 1, cluster.epoch());

    loop.pass(29_000);
    assertThat(attempts).hasSize(1);
    loop.pass(2_000);
    assertThat(attempts).hasSize(2).endsWith(1L);
  }

  @Test
  void aSilentLeaderIsLeftAtTheAttemptTimeout() {
    confirms = false;
    var _ = send(10);

    loop.pass(1_999);
    assertThat(attempts).containsExactly(1L);
    loop.pass(1);
    assertThat(attempts).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aLeaderThatStillConfirmsIsLeftOnceAnotherHasAnswered() {
    var _ = send(10);
    loop.pass(1_500);

    Objects.requireNonNull(view.current().route(1)).confirmLeader(2);
    loop.pass(500);

    assertThat(attempts).containsExactly(1L, 2L);
  }

  @Test
  void aLeaderThatStillConfirmsIsLeftOnceItsNodeIsDeclaredDown() {
    var _ = send(10);
    loop.pass(1_500);

    var state = cluster.state().toBuilder();
    state.getNodesBuilder(0).setLiveness(NodeRecord.Liveness.DOWN);
    view.accept(state.setVersion(state.getVersion() + 1).build());
    loop.pass(500);

    assertThat(attempts).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aLeaderThatStopsConfirmingIsLeftWithinTheAttemptTimeout() {
    var _ = send(10);
    loop.pass(30_001);

    confirms = false;
    loop.pass(2_000);

    assertThat(attempts).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aRequestThatIsNoLongerAwaitedEndsAtItsDeadlineAndTheLeaderStaysCached() {
    Caller caller = send(10);
    caller.waits = false;

    loop.pass(3_000);

    assertThat(caller.failure).isInstanceOf(Failure.Ambiguous.class);
    assertThat(attempts).containsExactly(1L);
    assertThat(Objects.requireNonNull(view.current().route(1)).leader()).isEqualTo(1);
  }

  @Test
  void retriesAtAnOverloadedLeaderStayWithinTheBudget() {
    overloaded = true;
    for (int i = 0; i < 1_000; i++) {
      var _ = send(10);
    }

    loop.pass(400);

    // A first attempt and a free retry each, the burst, and a token every 10 ms.
    assertThat(attempts.size()).isBetween(2_000, 2_000 + RetryBudget.BURST + 40);
  }
}
