package io.halcyon.router.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.DecommissionNodeRequest;
import io.halcyon.proto.v1.DecommissionNodeResponse;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.DrainNodeResponse;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.proto.v1.FinalizeUpgradeResponse;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.RecommissionNodeRequest;
import io.halcyon.proto.v1.RecommissionNodeResponse;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.SetRebalanceResponse;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.TransferLeaderResponse;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.proto.v1.UndrainNodeResponse;
import io.halcyon.router.activity.KeyNames;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The public Admin service. Blocks: each call on a virtual thread of its own.
final class AdminService extends AdminGrpc.AdminImplBase {
  private final ClusterAdmin admin;
  private final KeyNames keys;
  private final Duration timeoutDefault;

  AdminService(ClusterAdmin admin, KeyNames keys, Duration timeoutDefault) {
    this.keys = keys;
    this.admin = admin;
    this.timeoutDefault = timeoutDefault;
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> observer) {
    answer(
        observer,
        () -> {
          var cluster = request.getWithRouters() ? admin.clusterWithRouters() : admin.cluster();
          return keys.withHotKeys(
              request.getOmitState() ? cluster.toBuilder().clearState().build() : cluster);
        });
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> observer) {
    answer(observer, () -> admin.drain(request, timeout()));
  }

  @Override
  public void undrainNode(
      UndrainNodeRequest request, StreamObserver<UndrainNodeResponse> observer) {
    answer(observer, () -> admin.undrain(request, timeout()));
  }

  @Override
  public void decommissionNode(
      DecommissionNodeRequest request, StreamObserver<DecommissionNodeResponse> observer) {
    answer(observer, () -> admin.decommission(request, timeout()));
  }

  @Override
  public void recommissionNode(
      RecommissionNodeRequest request, StreamObserver<RecommissionNodeResponse> observer) {
    answer(observer, () -> admin.recommission(request, timeout()));
  }

  @Override
  public void setRebalance(
      SetRebalanceRequest request, StreamObserver<SetRebalanceResponse> observer) {
    answer(observer, () -> admin.rebalance(request, timeout()));
  }

  @Override
  public void changeRing(ChangeRingRequest request, StreamObserver<ChangeRingResponse> observer) {
    answer(observer, () -> admin.changeRing(request, timeout()));
  }

  @Override
  public void changePlacement(
      ChangePlacementRequest request, StreamObserver<ChangePlacementResponse> observer) {
    if (request.hasDropGroup()) {
      // Only the catalog knows whether a table still uses the group.
      observer.onError(
          Failures.exception(new Failure.Invalid("use DROP TABLESPACE to drop a placement rule")));
      return;
    }
    answer(observer, () -> admin.changePlacement(request, timeout()));
  }

  @Override
  public void finalizeUpgrade(
      FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> observer) {
    answer(observer, () -> admin.finalizeUpgrade(request, timeout()));
  }

  @Override
  public void transferLeader(
      TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> observer) {
    answer(observer, () -> admin.transfer(request, timeout()));
  }

  @Override
  public void compareReplicas(
      CompareReplicasRequest request, StreamObserver<CompareReplicasResponse> observer) {
    answer(observer, () -> admin.compareReplicas(request, timeout()));
  }

  static <R> void answer(StreamObserver<R> observer, Supplier<R> work) {
    R response;
    try {
      response = work.get();
    } catch (HalcyonException e) {
      observer.onError(Failures.exception(e.failure()));
      return;
    }
    observer.onNext(response);
    observer.onCompleted();
  }

  private Duration timeout() {
    Deadline deadline = Context.current().getDeadline();
    return deadline == null
        ? timeoutDefault
        : Duration.ofNanos(Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
  }
}
