package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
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

/// Serves `halcyon.v1.Admin` for this node. Calls may block.
public final class AdminService extends AdminGrpc.AdminImplBase {
  /// The operator requests that a node serves. Calls throw `HalcyonException`.
  public interface Host {
    GetClusterResponse cluster();

    /// Marks a node as draining and, if it is this one, moves its leaders away.
    int drain(long node);

    void undrain(long node);

    /// Starts moving a node's replicas to other nodes, and returns how many it has left.
    int decommission(long node);

    void recommission(long node);

    /// Pauses or resumes rebalancing, and sets the rate limit of token moves.
    void rebalance(SetRebalanceRequest request);

    /// Starts moving tokens between shards.
    ChangeRingResponse changeRing(ChangeRingRequest request);

    /// Changes a placement rule or the replication factor.
    ChangePlacementResponse changePlacement(ChangePlacementRequest request);

    /// Raises the cluster version to the newest that all nodes support, and returns it.
    int finalizeUpgrade();

    /// Stores a setting of `ALTER SYSTEM`; returns the version of the state that has it.
    long setSystemSetting(SetSystemSettingRequest request);

    /// Sets, renews or releases a router's protected timestamp.
    void holdHistory(HoldHistoryRequest request);

    void transferLeader(int shard, long target);

    /// Compares the replicas of a shard that this node leads.
    CompareReplicasResponse compareReplicas(int shard);
  }

  private final Host host;

  public AdminService(Host host) {
    this.host = host;
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> responses) {
    UnaryResponses.respond(
        responses,
        () ->
            request.getOmitState()
                ? host.cluster().toBuilder().clearState().build()
                : host.cluster());
  }

  @Override
  public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> responses) {
    UnaryResponses.respond(
        responses,
        () ->
            DrainNodeResponse.newBuilder().setLeadersMoved(host.drain(request.getNode())).build());
  }

  @Override
  public void undrainNode(
      UndrainNodeRequest request, StreamObserver<UndrainNodeResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          host.undrain(request.getNode());
          return UndrainNodeResponse.getDefaultInstance();
        });
  }

  @Override
  public void decommissionNode(
      DecommissionNodeRequest request, StreamObserver<DecommissionNodeResponse> responses) {
    UnaryResponses.respond(
        responses,
        () ->
            DecommissionNodeResponse.newBuilder()
                .setReplicasLeft(host.decommission(request.getNode()))
                .build());
  }

  @Override
  public void recommissionNode(
      RecommissionNodeRequest request, StreamObserver<RecommissionNodeResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          host.recommission(request.getNode());
          return RecommissionNodeResponse.getDefaultInstance();
        });
  }

  @Override
  public void setRebalance(
      SetRebalanceRequest request, StreamObserver<SetRebalanceResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          host.rebalance(request);
          return SetRebalanceResponse.getDefaultInstance();
        });
  }

  @Override
  public void changeRing(ChangeRingRequest request, StreamObserver<ChangeRingResponse> responses) {
    UnaryResponses.respond(responses, () -> host.changeRing(request));
  }

  @Override
  public void changePlacement(
      ChangePlacementRequest request, StreamObserver<ChangePlacementResponse> responses) {
    UnaryResponses.respond(responses, () -> host.changePlacement(request));
  }

  @Override
  public void setSystemSetting(
      SetSystemSettingRequest request, StreamObserver<SetSystemSettingResponse> responses) {
    UnaryResponses.respond(
        responses,
        () ->
            SetSystemSettingResponse.newBuilder()
                .setStateVersion(host.setSystemSetting(request))
                .build());
  }

  @Override
  public void finalizeUpgrade(
      FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> FinalizeUpgradeResponse.newBuilder().setLevel(host.finalizeUpgrade()).build());
  }

  @Override
  public void holdHistory(
      HoldHistoryRequest request, StreamObserver<HoldHistoryResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          host.holdHistory(request);
          return HoldHistoryResponse.getDefaultInstance();
        });
  }

  @Override
  public void transferLeader(
      TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> responses) {
    UnaryResponses.respond(
        responses,
        () -> {
          host.transferLeader(request.getShard(), request.getTargetNode());
          return TransferLeaderResponse.getDefaultInstance();
        });
  }

  @Override
  public void compareReplicas(
      CompareReplicasRequest request, StreamObserver<CompareReplicasResponse> responses) {
    UnaryResponses.respond(responses, () -> host.compareReplicas(request.getShard()));
  }
}
