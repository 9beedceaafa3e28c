package io.halcyon.cli.admin.rpc;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.DecommissionNodeRequest;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.RecommissionNodeRequest;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.rpc.Endpoints;
import java.time.Duration;
import java.util.function.Function;

/// Calls the Admin service of the first of several routers that responds.
///
/// Every method may throw {@link HalcyonException}. Thread-safe.
public final class AdminConnection implements AutoCloseable {
  private final RouterCalls calls;

  /// @throws IllegalArgumentException if an address is not `host:port`
  public AdminConnection(Endpoints routers, Duration timeout) {
    this.calls = new RouterCalls(routers, timeout);
  }

  /// Returns the History service over the same connections.
  public HistoryConnection history() {
    return new HistoryConnection(calls);
  }

  public GetClusterResponse cluster() {
    return call(stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
  }

  /// Returns the same as [#cluster] with the routers, unless they cannot be found.
  public GetClusterResponse clusterWithRouters() {
    var request = GetClusterRequest.newBuilder().setWithRouters(true).build();
    return call(stub -> stub.getCluster(request));
  }

  /// Moves leadership away from a node and keeps it away.
  ///
  /// @return how many leaders were moved
  public int drain(long node) {
    DrainNodeRequest request = DrainNodeRequest.newBuilder().setNode(node).build();
    return call(stub -> stub.drainNode(request)).getLeadersMoved();
  }

  public void undrain(long node) {
    UndrainNodeRequest request = UndrainNodeRequest.newBuilder().setNode(node).build();
    call(stub -> stub.undrainNode(request));
  }

  /// Starts to move all replicas off a node.
  ///
  /// @return how many it has left
  public int decommission(long node) {
    DecommissionNodeRequest request = DecommissionNodeRequest.newBuilder().setNode(node).build();
    return call(stub -> stub.decommissionNode(request)).getReplicasLeft();
  }

  public void recommission(long node) {
    RecommissionNodeRequest request = RecommissionNodeRequest.newBuilder().setNode(node).build();
    call(stub -> stub.recommissionNode(request));
  }

  /// Pauses or resumes the moves whose only purpose is balance.
  public void rebalance(boolean paused) {
    SetRebalanceRequest request = SetRebalanceRequest.newBuilder().setPaused(paused).build();
    call(stub -> stub.setRebalance(request));
  }

  /// Limits the copy rate of token moves.
  ///
  /// @param bytesPerSecond 0 for no limit
  public void throttle(long bytesPerSecond) {
    SetRebalanceRequest request =
        SetRebalanceRequest.newBuilder().setBytesPerSecond(bytesPerSecond).build();
    call(stub -> stub.setRebalance(request));
  }

  /// Begins to move tokens between shards.
  public ChangeRingResponse changeRing(ChangeRingRequest request) {
    return call(stub -> stub.changeRing(request));
  }

  /// Sets the replication factor.
  ///
  /// @return a version of the cluster state that includes the change
  public long setReplication(int factor) {
    var request = ChangePlacementRequest.newBuilder().setReplication(factor).build();
    return call(stub -> stub.changePlacement(request)).getStateVersion();
  }

  /// Finalizes an upgrade.
  ///
  /// @return the new cluster version
  public int finalizeUpgrade() {
    return call(stub -> stub.finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance()))
        .getLevel();
  }

  public void transferLeader(int shard, long node) {
    TransferLeaderRequest request =
        TransferLeaderRequest.newBuilder().setShard(shard).setTargetNode(node).build();
    call(stub -> stub.transferLeader(request));
  }

  public CompareReplicasResponse compareReplicas(int shard) {
    CompareReplicasRequest request = CompareReplicasRequest.newBuilder().setShard(shard).build();
    return call(stub -> stub.compareReplicas(request));
  }

  private <T> T call(Function<AdminGrpc.AdminBlockingStub, T> call) {
    return calls.call(AdminGrpc::newBlockingStub, call);
  }

  @Override
  public void close() {
    calls.close();
  }
}
