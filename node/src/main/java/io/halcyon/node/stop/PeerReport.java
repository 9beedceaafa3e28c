package io.halcyon.node.stop;

import io.halcyon.proto.internal.v1.HelloResponse.StopPhase;
import io.halcyon.proto.v1.ReplicaStatus;
import java.util.Map;

/// Another node's current stop phase and replicas.
///
/// @param active whether the cluster state lists the node as active
/// @param replicas by shard
record PeerReport(StopPhase phase, boolean active, Map<Integer, ReplicaStatus> replicas) {
  PeerReport {
    replicas = Map.copyOf(replicas);
  }
}
