package io.halcyon.node.stop;

import io.halcyon.proto.internal.v1.HelloResponse.StopPhase;
import io.halcyon.proto.v1.ReplicaStatus;
import java.util.Map;

/// What another node has just said of itself.
///
/// @param active whether the cluster state lists it as active
/// @param replicas by shard
record PeerReport(StopPhase phase, boolean active, Map<Integer, ReplicaStatus> replicas) {
  PeerReport {
    replicas = Map.copyOf(replicas);
  }
}
