package io.halcyon.router.rpc;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.AcquireResponse;
import io.halcyon.proto.v1.GetHolderRequest;
import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.ObserveRequest;
import io.halcyon.proto.v1.ProclaimRequest;
import io.halcyon.proto.v1.ProclaimResponse;
import io.halcyon.proto.v1.ReleaseRequest;
import io.halcyon.proto.v1.ReleaseResponse;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.lease.Locks;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import java.util.List;
import java.util.function.Supplier;

/// The public service of locks and elections. Runs on event loops; never blocks.
final class LocksService extends LocksGrpc.LocksImplBase {
  private final BlockingCalls calls;
  private final Locks locks;

  LocksService(BlockingCalls calls, Locks locks) {
    this.calls = calls;
    this.locks = locks;
  }

  @Override
  public void acquire(AcquireRequest request, StreamObserver<AcquireResponse> observer) {
    Context context = Context.current();
    calls.run(
        () -> Locks.uses(KeyRight.WRITE, request.getName()),
        requester ->
            observer.onNext(locks.acquire(request, requester, () -> !context.isCancelled())),
        observer);
  }

  @Override
  public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> observer) {
    calls.unary(
        request, () -> Locks.uses(KeyRight.WRITE, request.getName()), locks::release, observer);
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
    calls.unary(
        request,
        () -> Locks.uses(KeyRight.WRITE, request.getFence().getName()),
        locks::proclaim,
        observer);
  }

  @Override
  public void getHolder(GetHolderRequest request, StreamObserver<LockHolder> observer) {
    calls.unary(
        request, () -> Locks.uses(KeyRight.READ, request.getName()), locks::holder, observer);
  }

  @Override
  public void observe(ObserveRequest request, StreamObserver<LockHolder> observer) {
    Context context = Context.current();
    KeyGuard guard = calls.guard();
    Supplier<List<KeyAccess>> uses = () -> Locks.uses(KeyRight.READ, request.getName());
    Locks.Observer sink =
        new Locks.Observer() {
          @Override
          public boolean isConnected() {
            return !context.isCancelled();
          }

          @Override
          public boolean offer(LockHolder holder) {
            Failure denied = guard.checkStream(uses);
            if (denied != null) {
              throw new HalcyonException(denied);
            }
            if (observer instanceof ServerCallStreamObserver<LockHolder> call && !call.isReady()) {
              return false;
            }
            observer.onNext(holder);
            return true;
          }
        };
    calls.run(uses, _ -> locks.observe(request, sink), observer);
  }
}
