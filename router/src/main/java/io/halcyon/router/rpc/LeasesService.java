package io.halcyon.router.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.v1.GrantLeaseRequest;
import io.halcyon.proto.v1.KeepAliveRequest;
import io.halcyon.proto.v1.LeaseStatus;
import io.halcyon.proto.v1.LeasesGrpc;
import io.halcyon.proto.v1.ListLeasedKeysRequest;
import io.halcyon.proto.v1.ListLeasedKeysResponse;
import io.halcyon.proto.v1.RevokeLeaseRequest;
import io.halcyon.proto.v1.RevokeLeaseResponse;
import io.halcyon.proto.v1.TimeToLiveRequest;
import io.halcyon.router.lease.KeyOperations;
import io.halcyon.router.lease.Leases;
import java.util.List;

/// The public service of leases. Runs on event loops; never blocks.
final class LeasesService extends LeasesGrpc.LeasesImplBase {
  private final BlockingCalls calls;
  private final Leases leases;

  LeasesService(BlockingCalls calls, Leases leases) {
    this.calls = calls;
    this.leases = leases;
  }

  @Override
  public void grant(GrantLeaseRequest request, StreamObserver<LeaseStatus> observer) {
    calls.unary(request, List::of, leases::grant, observer);
  }

  @Override
  public void keepAlive(KeepAliveRequest request, StreamObserver<LeaseStatus> observer) {
    calls.unary(request, List::of, leases::keepAlive, observer);
  }

  @Override
  public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> observer) {
    calls.unary(request, List::of, leases::revoke, observer);
  }

  @Override
  public void timeToLive(TimeToLiveRequest request, StreamObserver<LeaseStatus> observer) {
    calls.unary(request, List::of, leases::timeToLive, observer);
  }

  @Override
  public void listLeasedKeys(
      ListLeasedKeysRequest request, StreamObserver<ListLeasedKeysResponse> observer) {
    calls.unary(request, () -> KeyOperations.uses(request), leases::listKeys, observer);
  }
}
