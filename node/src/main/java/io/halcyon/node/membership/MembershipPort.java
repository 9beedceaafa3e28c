package io.halcyon.node.membership;

import io.halcyon.node.cluster.ClusterView;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.CreateSystemReplicaRequest;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.LeaveRequest;
import io.halcyon.proto.internal.v1.LeaveResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.internal.v1.RenewLeaseResponse;

/// The membership requests that this node serves for other nodes. Calls may block; they throw
/// `HalcyonException`.
public interface MembershipPort {
  HelloResponse hello(HelloRequest request);

  /// @return false if this node already has another identity
  boolean invite(CreateSystemReplicaRequest request);

  RegisterResponse register(RegisterRequest request);

  ActivateResponse activate(ActivateRequest request);

  RenewLeaseResponse renewLease(RenewLeaseRequest request);

  LeaveResponse leave(LeaveRequest request);

  ClusterView view();
}
