package io.halcyon.router.rpc;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.NodeHistoryGrpc;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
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
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.HoldHistoryResponse;
import io.halcyon.proto.v1.RecommissionNodeRequest;
import io.halcyon.proto.v1.RecommissionNodeResponse;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.SetRebalanceResponse;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.SetSystemSettingResponse;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.TransferLeaderResponse;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.proto.v1.UndrainNodeResponse;
import io.halcyon.router.admin.NodeAdmin;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Calls one node's Admin service. Blocks; not for event loops.
record GrpcNodeAdmin(NodeChannels channels, String address) implements NodeAdmin {
  @Override
  public GetClusterResponse cluster(Duration timeout) {
    return call(
        timeout,
        stub -> stub.getCluster(GetClusterRequest.newBuilder().setOmitState(true).build()));
  }

  @Override
  public DrainNodeResponse drain(DrainNodeRequest request, Duration timeout) {
    return call(timeout, stub -> stub.drainNode(request));
  }

  @Override
  public UndrainNodeResponse undrain(UndrainNodeRequest request, Duration timeout) {
    return call(timeout, stub -> stub.undrainNode(request));
  }

  @Override
  public DecommissionNodeResponse decommission(DecommissionNodeRequest request, Duration timeout) {
    return call(timeout, stub -> stub.decommissionNode(request));
  }

  @Override
  public RecommissionNodeResponse recommission(RecommissionNodeRequest request, Duration timeout) {
    return call(timeout, stub -> stub.recommissionNode(request));
  }

  @Override
  public SetRebalanceResponse rebalance(SetRebalanceRequest request, Duration timeout) {
    return call(timeout, stub -> stub.setRebalance(request));
  }

  @Override
  public ChangeRingResponse changeRing(ChangeRingRequest request, Duration timeout) {
    return call(timeout, stub -> stub.changeRing(request));
  }

  @Override
  public ChangePlacementResponse changePlacement(ChangePlacementRequest request, Duration timeout) {
    return call(timeout, stub -> stub.changePlacement(request));
  }

  @Override
  public FinalizeUpgradeResponse finalizeUpgrade(FinalizeUpgradeRequest request, Duration timeout) {
    return call(timeout, stub -> stub.finalizeUpgrade(request));
  }

  @Override
  public SetSystemSettingResponse setSystemSetting(
      SetSystemSettingRequest request, Duration timeout) {
    return call(timeout, stub -> stub.setSystemSetting(request));
  }

  @Override
  public HoldHistoryResponse holdHistory(HoldHistoryRequest request, Duration timeout) {
    return call(timeout, stub -> stub.holdHistory(request));
  }

  @Override
  public TransferLeaderResponse transfer(TransferLeaderRequest request, Duration timeout) {
    return call(timeout, stub -> stub.transferLeader(request));
  }

  @Override
  public CompareReplicasResponse compareReplicas(CompareReplicasRequest request, Duration timeout) {
    return call(timeout, stub -> stub.compareReplicas(request));
  }

  @Override
  public ClusterState changeHistory(HistoryChange change, Duration timeout) {
    return call(NodeHistoryGrpc::newBlockingStub, timeout, stub -> stub.changeHistory(change));
  }

  @Override
  public EraseRecordsResponse eraseRecords(EraseRecordsRequest request, Duration timeout) {
    return call(NodeHistoryGrpc::newBlockingStub, timeout, stub -> stub.eraseRecords(request));
  }

  @Override
  public PurgeFilesResponse purgeFiles(PurgeFilesRequest request, Duration timeout) {
    return call(NodeHistoryGrpc::newBlockingStub, timeout, stub -> stub.purgeFiles(request));
  }

  private <R> R call(Duration timeout, Function<AdminGrpc.AdminBlockingStub, R> method) {
    return call(AdminGrpc::newBlockingStub, timeout, method);
  }

  private <S extends AbstractBlockingStub<S>, R> R call(
      Function<Channel, S> stubs, Duration timeout, Function<S, R> method) {
    try {
      return method.apply(
          stubs
              .apply(channels.to(address))
              .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    } catch (StatusRuntimeException e) {
      throw new HalcyonException(Failures.fromException(e), e);
    }
  }
}
