package io.halcyon.node.cluster;

import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.CreateSystemReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaRequest;
import io.halcyon.proto.internal.v1.HashReplicaResponse;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.RouterList;
import java.util.function.Consumer;

/// Sends requests to other nodes, by address. Calls block for a bounded time and throw
/// `HalcyonException`; `NotLeader` names the leader if it is known.
public interface Peers {
  HelloResponse hello(String address, HelloRequest request);

  void createSystemReplica(String address, CreateSystemReplicaRequest request);

  RegisterResponse register(String address, RegisterRequest request);

  ActivateResponse activate(String address, ActivateRequest request);

  RenewLeaseResponse renewLease(String address, RenewLeaseRequest request);

  LeaveResponse leave(String address, LeaveRequest request);

  /// Changes the history protections, at the system shard's leader.
  ClusterState changeHistory(String address, HistoryChange change);

  /// Requests one step of replacing or moving a replica.
  void replaceReplica(String address, ReplaceReplicaRequest request);

  /// Requests one step of a token move. May take as long as copying several megabytes.
  MoveTokensResponse moveTokens(String address, MoveTokensRequest request);

  /// Makes a replica continue hashing a snapshot, for about a second.
  HashReplicaResponse hashReplica(String address, HashReplicaRequest request);

  /// Returns a node's report on its own replicas, without the cluster state.
  GetClusterResponse cluster(String address);

  /// Returns a node's view of the cluster.
  ClusterState state(String address);

  /// Returns the routers that are connected to the active nodes of a state.
  RouterList routers(ClusterState state);

  /// Streams another node's view of the cluster until the returned task is run or the stream
  /// breaks.
  ///
  /// @param broken called once if the stream ends without being stopped
  Runnable watchCluster(String address, Consumer<ClusterState> state, Runnable broken);
}
