package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.NodeId;
import java.net.InetSocketAddress;
import java.util.List;

/// Tells where a node listens for its peers.
///
/// Asked anew before every attempt to connect, so that a node may move. Thread-safe; never blocks.
@FunctionalInterface
public interface PeerAddresses {
  /// Returns where `node` may be, the likeliest place first; none while that is unknown. They are
  /// tried in turn, and an unresolved host name is resolved at each attempt.
  List<InetSocketAddress> addressesOf(NodeId node);
}
