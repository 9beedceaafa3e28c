package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;

/// Callbacks for the connections that this node has dialled. They run on the peer's event loop, and
/// must not block.
public interface ConnectionWatcher {
  /// Called when the connection is up and requests can be sent.
  default void connected(Incarnation peer) {}

  /// Called when the connection is lost. The transport reconnects automatically.
  default void disconnected(NodeId peer) {}
}
