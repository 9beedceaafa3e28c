package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.rpc.Failures;
import io.halcyon.sql.auth.privilege.KeyAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a watch's messages to the client's call, with user keys, as long as the client may read
/// those keys.
record ObserverSink(
    ServerCallStreamObserver<WatchResponse> call, KeyGuard guard, WatchTarget target)
    implements WatchSink {
  @Override
  public @Nullable Failure refusal() {
    List<KeyAccess> refused = guard.findDenied(target::keyAccesses);
    return refused.isEmpty() ? null : KeyGuard.denied(refused.getFirst());
  }

  @Override
  public Purpose purpose() {
    return Purpose.CLIENT_WATCH;
  }

  @Override
  public boolean ready() {
    return call.isReady();
  }

  @Override
  public void send(WatchResponse message) {
    call.onNext(UserKeys.user(message));
  }

  @Override
  public void end(Failure failure) {
    call.onError(Failures.exception(failure));
  }
}
