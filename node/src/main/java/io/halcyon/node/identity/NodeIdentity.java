package io.halcyon.node.identity;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;

/// A node's persisted identity. The cluster assigns it once, and it is lost with the disk.
///
/// @param clusterId the cluster that the node belongs to
/// @param incarnation increases with every start or rejoin; 0 before the first
public record NodeIdentity(String clusterId, NodeId node, long incarnation) {
  public NodeIdentity {
    if (clusterId.isEmpty() || incarnation < 0) {
      throw new IllegalArgumentException(
          "not an identity: cluster '" + clusterId + "', incarnation " + incarnation);
    }
  }

  public Incarnation self() {
    return new Incarnation(node, incarnation);
  }

  NodeIdentity nextStart() {
    return new NodeIdentity(clusterId, node, incarnation + 1);
  }
}
