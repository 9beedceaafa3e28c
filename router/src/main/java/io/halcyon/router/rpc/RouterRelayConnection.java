package io.halcyon.router.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.load.Backoff;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.router.shardmap.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this router reachable for requests from peer routers. It holds a relay stream to one
/// active node, and switches to the next node when the stream ends or the node is no longer active
/// (docs/internals/read-write-path.md#router-fan-out).
///
/// Owned by its event loop; any thread may call {@link #start}, and any other {@link #close}.
final class RouterRelayConnection implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RouterRelayConnection.class);

  /// The maximum number of peer requests that are served concurrently.
  private static final int CONCURRENT_REQUESTS_MAX = 64;

  private static final Duration LEAVE_TIMEOUT = Duration.ofMillis(300);

  private final RouterName name;
  private final Function<RouterQuestion, RouterAnswer> requestHandler;
  private final List<String> contacts;
  private final NodeChannels channels;
  private final ClusterView view;
  private final ScheduledExecutorService loop;
  private final Backoff backoff;

  private @Nullable Stream current;
  private int nextNodeIndex;
  private int failures;
  private boolean closed;

  /// @param requestHandler serves a peer's request; may block
  RouterRelayConnection(
      RouterName name,
      Function<RouterQuestion, RouterAnswer> requestHandler,
      List<String> contacts,
      NodeChannels channels,
      ClusterView view,
      ScheduledExecutorService loop,
      Backoff backoff) {
    this.name = name;
    this.requestHandler = requestHandler;
    this.contacts = List.copyOf(contacts);
    this.channels = channels;
    this.view = view;
    this.loop = loop;
    this.backoff = backoff;
    this.nextNodeIndex = (int) Randomness.below(Integer.MAX_VALUE);
  }

  void start() {
    view.onChange(_ -> runOnLoop(this::viewChanged));
    view.onRefusal(() -> runOnLoop(this::viewChanged));
    runOnLoop(this::reconnect);
  }

  private void runOnLoop(Runnable task) {
    var _ = LoopTimer.after(loop, 0, task);
  }

  private void viewChanged() {
    failures = 0;
    reconnect();
  }

  private void reconnect() {
    // A router that cannot serve the cluster version connects too, so that operators can find it.
    List<String> active = view.hasRefused() ? contacts : view.current().activeAddresses();
    if (current != null && !active.contains(current.address)) {
      current.call.cancel("the router attends this node no more", null);
      current = null;
    }
    if (current == null && !closed && !active.isEmpty()) {
      current = new Stream(active.get(Math.floorMod(nextNodeIndex++, active.size())));
      current.begin();
    }
  }

  private RelayedAnswer serve(RelayedQuestion request) {
    RelayedAnswer.Builder answer =
        RelayedAnswer.newBuilder().setNumber(request.getNumber()).setRouter(name);
    try {
      answer.setAnswer(
          requestHandler.apply(RouterQuestion.parseFrom(request.getQuestion())).toByteString());
    } catch (InvalidProtocolBufferException | HalcyonException e) {
      log.atInfo()
          .addKeyValue("asker", request.getAsker().getAddress())
          .addKeyValue("problem", e.getMessage())
          .log("another router's question could not be answered");
    }
    return answer.build();
  }

  /// Tells the node that this router stops, so that it is not reported as silent. Blocks briefly.
  @Override
  public void close() {
    CompletableFuture<Boolean> left = new CompletableFuture<>();
    runOnLoop(() -> {
      closed = true;
      Stream last = current;
      current = null;
      if (last == null) {
        left.complete(true);
      } else {
        last.call.halfClose();
        var _ = last.ended.thenAccept(left::complete);
      }
    });
    var _ = left.completeOnTimeout(false, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /// One `Attend` call.
  private final class Stream extends ClientCall.Listener<RelayedQuestion> {
    private final String address;
    private final ClientCall<RelayedAnswer, RelayedQuestion> call;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Stream(String address) {
      this.address = address;
      this.call = channels.to(address).newCall(RoutersGrpc.getAttendMethod(), CallOptions.DEFAULT);
    }

    void begin() {
      call.start(this, new Metadata());
      call.request(CONCURRENT_REQUESTS_MAX);
      call.sendMessage(RelayedAnswer.newBuilder().setRouter(name).build());
    }

    @Override
    public void onMessage(RelayedQuestion question) {
      Thread.ofVirtual()
          .name("halcyon-peer-router")
          .start(() -> {
            RelayedAnswer answer = serve(question);
            runOnLoop(() -> send(answer));
          });
    }

    private void send(RelayedAnswer answer) {
      if (this.equals(current)) {
        call.sendMessage(answer);
        call.request(1);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended.complete(true);
      runOnLoop(() -> {
        if (this.equals(current)) {
          current = null;
          log.atDebug()
              .addKeyValue("address", address)
              .addKeyValue("status", status.getCode())
              .log("attendance ended");
          var _ =
              LoopTimer.after(
                  loop, backoff.jitteredNanos(failures++), RouterRelayConnection.this::reconnect);
        }
      });
    }
  }
}
