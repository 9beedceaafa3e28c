package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.watch.StreamStart;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.rpc.Failures;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes a watch's messages to the client's call, with user keys, as long as the client may read
/// those keys and the cluster has the changes since its start.
record ObserverSink(
    ServerCallStreamObserver<WatchResponse> call,
    KeyGuard guard,
    WatchTarget target,
    StreamStart start,
    Supplier<ClusterState> cluster)
    implements WatchSink {
  private static final String ADVICE =
      "watch from now, without a timestamp, then read the keys for their current values";

  @Override
  public @Nullable Failure refusal() {
    Failure denied = guard.checkStream(target::keyAccesses);
    return denied == null ? start.refusal(cluster.get(), ADVICE) : denied;
  }

  @Override
  public Purpose purpose() {
    return Purpose.CLIENT_WATCH;
  }

  @Override
  public Tenant tenant() {
    return guard.tenant();
  }

  @Override
  public boolean ready() {
    return call.isReady();
  }

  @Override
  public void send(WatchResponse message) {
    call.onNext(
        UserKeys.user(message).toBuilder().setClusterId(cluster.get().getClusterId()).build());
  }

  @Override
  public void end(Failure failure) {
    call.onError(Failures.exception(failure));
  }
}
