package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import java.net.InetSocketAddress;

/// Resolves the address of a node's Raft server. Any thread may call it. Must not block.
@FunctionalInterface
public interface PeerAddresses {
  /// @throws IllegalArgumentException if the node is unknown
  InetSocketAddress address(NodeId node);
}
