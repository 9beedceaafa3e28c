/// TLS for connections: loads PEM files, reloads them without a restart, and authenticates peers.
///
/// Nodes, routers and users have certificates from the same CA. The common name distinguishes them
/// ({@link io.halcyon.rpc.tls.PeerRole}). This package must not depend on the protocols that run
/// over a connection. Start with {@link io.halcyon.rpc.tls.Tls}.
@NullMarked
package io.halcyon.rpc.tls;

import org.jspecify.annotations.NullMarked;
