package io.halcyon.raftstorage.transport;

import javax.net.ssl.SSLEngine;

/// Provides mutual TLS between nodes. Both ends authenticate as nodes of this cluster before any
/// frame is read.
@FunctionalInterface
public interface PeerSecurity {
  /// @param dialling whether this end has opened the connection
  SSLEngine engine(boolean dialling);
}
