/// Builds the TLS contexts of Netty and the login headers of gRPC from the JDK's types.
///
/// The client's jar relocates this package with those libraries, but not `rpc.tls`, which calls it.
/// So it must know no class of Halcyon. Other code uses it through `rpc.GrpcSecurity`.
@NullMarked
package io.halcyon.rpc.security;

import org.jspecify.annotations.NullMarked;
