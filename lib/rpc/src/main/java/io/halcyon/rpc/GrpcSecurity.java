package io.halcyon.rpc;

import io.grpc.Metadata;
import io.halcyon.rpc.security.AuthorizationHeader;
import io.halcyon.rpc.security.SslContexts;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.Tls;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.Optional;

/// Translates {@link Tls} and {@link Login} into the types of gRPC and Netty.
///
/// Those two are public API, so the client's jar has them under their own names, while it relocates
/// this class and the libraries. The copies in both jars are the same bytes, and serve both copies
/// of this class as long as only the JDK's types pass between them and it. For their four older
/// methods that use other types, see `src/build/AddRelocatedMethods.java`.
public final class GrpcSecurity {
  private GrpcSecurity() {}

  /// Returns a new context for channels.
  public static SslContext clientContext(Tls tls) {
    Tls.Side side = tls.clientSide();
    return SslContexts.client(side.keys(), side.trust(), side.protocols());
  }

  /// Returns a new context for a server.
  ///
  /// @throws IOException if the process has no certificate
  public static SslContext serverContext(Tls tls) throws IOException {
    Tls.Side side = tls.serverSide();
    return SslContexts.server(side.keys(), side.trust(), side.protocols(), side.mutual());
  }

  /// Returns the headers that carry a login.
  public static Metadata headers(Login login) {
    return AuthorizationHeader.headers(login.header());
  }

  /// Returns the login in the headers of a call; empty if there is none, or a malformed one.
  public static Optional<Login> login(Metadata headers) {
    return Login.ofHeader(AuthorizationHeader.valueIn(headers));
  }
}
