package io.halcyon.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RelayedQuestion;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Relays a router's request to the other routers that are attached to this node, and relays their
/// responses back (docs/internals/read-write-path.md#router-fan-out). It interprets neither.
/// Thread-safe; blocks.
final class RoutersService extends RoutersGrpc.RoutersImplBase {
  /// Shorter than a router's timeout for the node, so that it learns which peer did not respond.
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  /// How long a router whose stream has broken is reported as silent. It is moving to another node,
  /// and no node would report it meanwhile.
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(3);

  private final OpenStreams streams;
  private final Executor afterMove;
  private final Map<Long, RouterStream> routerStreams = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  RoutersService(OpenStreams streams) {
    this(
        streams, CompletableFuture.delayedExecutor(MOVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  /// @param afterMove runs a task when a router has had time to reach another node
  RoutersService(OpenStreams streams, Executor afterMove) {
    this.afterMove = afterMove;
    this.streams = streams;
  }

  @Override
  public StreamObserver<RelayedAnswer> attend(StreamObserver<RelayedQuestion> questions) {
    var stream = (ServerCallStreamObserver<RelayedQuestion>) questions;
    RouterStream routerStream = new RouterStream(streams.open(stream));
    stream.setOnCloseHandler(routerStream::onClosed);
    stream.setOnCancelHandler(routerStream::onClosed);
    return routerStream;
  }

  @Override
  public void ask(RelayedQuestion request, StreamObserver<RelayedAnswer> responses) {
    // A caller cancels once it has enough responses. With a handler set, later sends do not throw.
    ((ServerCallStreamObserver<RelayedAnswer>) responses).setOnCancelHandler(() -> {});
    RelayedQuestion question = request.toBuilder().setNumber(numbers.incrementAndGet()).build();
    List<RouterStream> others =
        routerStreams.entrySet().stream()
            .filter(each -> each.getKey() != request.getAsker().getId())
            .map(Map.Entry::getValue)
            .filter(other -> !(other.ended && request.getListRouters()))
            .toList();
    BlockingQueue<RelayedAnswer> answers = new LinkedBlockingQueue<>();
    for (RouterStream other : others) {
      var _ = other.send(question).thenAccept(answers::add);
    }
    try {
      for (int left = others.size(); left > 0; left--) {
        responses.onNext(answers.take());
      }
      responses.onCompleted();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      responses.onError(Failures.exception(new Failure.Unavailable("the node is closing")));
    }
  }

  /// The relay stream of one router.
  private final class RouterStream implements StreamObserver<RelayedAnswer> {
    private final OpenStreams.Outgoing<RelayedQuestion> questions;
    private final Map<Long, CompletableFuture<RelayedAnswer>> awaited = new ConcurrentHashMap<>();
    private volatile @Nullable RouterName name;
    private volatile boolean ended;

    RouterStream(OpenStreams.Outgoing<RelayedQuestion> questions) {
      this.questions = questions;
    }

    /// Sends a request. The future completes with the response, or with an empty one on timeout.
    CompletableFuture<RelayedAnswer> send(RelayedQuestion question) {
      RelayedAnswer silence = RelayedAnswer.newBuilder().setRouter(name).build();
      // Requests must not pile up for a router that does not read them.
      if (question.getListRouters() || !questions.ready()) {
        return CompletableFuture.completedFuture(silence);
      }
      CompletableFuture<RelayedAnswer> answer = new CompletableFuture<>();
      awaited.put(question.getNumber(), answer);
      questions.send(question);
      return answer
          .completeOnTimeout(silence, RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .whenComplete((_, _) -> awaited.remove(question.getNumber()));
    }

    @Override
    public void onNext(RelayedAnswer message) {
      if (name == null) {
        name = message.getRouter();
        routerStreams.put(message.getRouter().getId(), this);
        return;
      }
      CompletableFuture<RelayedAnswer> answer = awaited.get(message.getNumber());
      if (answer != null) {
        answer.complete(message);
      }
    }

    @Override
    public void onError(Throwable broken) {
      onClosed();
    }

    @Override
    public void onCompleted() {
      routerStreams.values().remove(this);
      questions.fail(new Failure.Unavailable("the router has stopped"));
    }

    void onClosed() {
      ended = true;
      afterMove.execute(() -> routerStreams.values().remove(this));
      streams.ended(questions);
    }
  }
}
