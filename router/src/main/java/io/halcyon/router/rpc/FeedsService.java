package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.FeedsGrpc;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.proto.v1.ProtectFeedRequest;
import io.halcyon.proto.v1.ProtectFeedResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.feed.ChangefeedSink;
import io.halcyon.router.feed.Feeds;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.memory.MessageReservation;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// The public change feed service. Runs on event loops and never blocks; each feed blocks on its
/// own thread.
final class FeedsService extends FeedsGrpc.FeedsImplBase {
  private static final Failure LEFT = new Failure.Unavailable("the client has left");

  private final Feeds feeds;
  private final ClusterAdmin admin;
  private final Duration timeout;

  /// One change at a time, so that users cannot crowd out other changes of the cluster state.
  private final Semaphore protecting = new Semaphore(1);

  FeedsService(Feeds feeds, ClusterAdmin admin, Duration timeout) {
    this.feeds = feeds;
    this.admin = admin;
    this.timeout = timeout;
  }

  @Override
  public void protectFeed(
      ProtectFeedRequest request, StreamObserver<ProtectFeedResponse> observer) {
    if (observer instanceof ServerCallStreamObserver<?> call) {
      // With a handler set, answering a call that the client has cancelled does not throw.
      call.setOnCancelHandler(() -> {});
    }
    Caller caller = AuthInterceptor.caller();
    CallGuard.startThread(
        "halcyon-feed-protection",
        () -> AdminService.answer(observer, () -> protect(request, caller)));
  }

  private ProtectFeedResponse protect(ProtectFeedRequest request, Caller caller) {
    HistoryChange change = feeds.protection(request, caller);
    if (!protecting.tryAcquire()) {
      throw new HalcyonException(
          new Failure.Overloaded(
              "another feed's protection is being changed", Duration.ofMillis(100)));
    }
    try {
      var _ = admin.changeHistory(change, timeout);
      return ProtectFeedResponse.getDefaultInstance();
    } finally {
      protecting.release();
    }
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<FollowResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<FollowResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return;
    }
    BlockingResponseStream<FollowResponse> responses = new BlockingResponseStream<>(call);
    Feeds.Running[] running = {null};
    call.setOnReadyHandler(responses::wake);
    call.setOnCancelHandler(() -> {
      responses.abandon();
      if (running[0] != null) {
        running[0].end(LEFT);
      }
    });
    try {
      running[0] = feeds.open(request, new CallSink(responses), AuthInterceptor.caller());
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
    }
  }

  private record CallSink(BlockingResponseStream<FollowResponse> responses)
      implements ChangefeedSink {
    @Override
    public void send(FollowResponse response, MessageReservation reservation) {
      responses.send(response, reservation);
    }

    @Override
    public void complete() {
      responses.complete();
    }

    @Override
    public void fail(Failure failure) {
      responses.fail(failure);
    }
  }
}
