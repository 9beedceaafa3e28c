package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.NodeId;
import java.net.InetSocketAddress;
import java.util.List;

/// Resolves the addresses on which a node listens for its peers.
///
/// Called before every connection attempt, so that a node may move. Thread-safe, and never blocks.
@FunctionalInterface
public interface PeerAddresses {
  /// Returns the possible addresses of `node`, the most likely first, or an empty list if none is
  /// known. They are tried in order, and an unresolved host name is resolved at each attempt.
  List<InetSocketAddress> addressesOf(NodeId node);
}
