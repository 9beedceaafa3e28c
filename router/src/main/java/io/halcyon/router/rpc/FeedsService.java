package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.FeedsGrpc;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.router.feed.FeedOutlet;
import io.halcyon.router.feed.Feeds;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.room.Share;

/// The public service of change feeds. Runs on event loops and never blocks; what blocks are the
/// feeds' own threads.
final class FeedsService extends FeedsGrpc.FeedsImplBase {
  private static final Failure LEFT = new Failure.Unavailable("the client has left");

  private final Feeds feeds;

  FeedsService(Feeds feeds) {
    this.feeds = feeds;
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<FollowResponse> observer) {
    if (!(observer instanceof ServerCallStreamObserver<FollowResponse> call)) {
      observer.onError(Failures.exception(new Failure.Internal("not a server call")));
      return;
    }
    PatientCall<FollowResponse> back = new PatientCall<>(call);
    Feeds.Running[] running = {null};
    call.setOnReadyHandler(back::wake);
    call.setOnCancelHandler(() -> {
      back.gone();
      if (running[0] != null) {
        running[0].end(LEFT);
      }
    });
    try {
      running[0] = feeds.open(request, new CallOutlet(back), Doorkeeper.caller());
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
    }
  }

  private record CallOutlet(PatientCall<FollowResponse> back) implements FeedOutlet {
    @Override
    public void send(FollowResponse response, Share share) {
      back.send(response, share);
    }

    @Override
    public void complete() {
      back.complete();
    }

    @Override
    public void fail(Failure failure) {
      back.fail(failure);
    }
  }
}
