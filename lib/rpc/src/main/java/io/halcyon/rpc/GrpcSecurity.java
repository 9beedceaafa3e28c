package io.halcyon.rpc;

import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.Tls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/// Translates {@link Tls} and {@link Login} into the types of gRPC and Netty.
///
/// Those two are public API, so the client's jar has them under their own names, while it relocates
/// this class and the libraries. The copies in both jars are the same bytes, and serve both copies
/// of this class as long as only the JDK's types pass between them and it. For their four older
/// methods that use other types, see `src/build/AddRelocatedMethods.java`.
public final class GrpcSecurity {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private GrpcSecurity() {}

  /// Returns a new context for channels.
  public static SslContext clientContext(Tls tls) {
    Tls.Side side = tls.clientSide();
    try {
      return build(SslContextBuilder.forClient().keyManager(side.keys()), side);
    } catch (SSLException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  /// Returns a new context for a server.
  ///
  /// @throws IOException if the process has no certificate
  public static SslContext serverContext(Tls tls) throws IOException {
    Tls.Side side = tls.serverSide();
    return build(
        SslContextBuilder.forServer(side.keys())
            .clientAuth(side.mutual() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL),
        side);
  }

  private static SslContext build(SslContextBuilder builder, Tls.Side side) throws SSLException {
    return GrpcSslContexts.configure(builder.trustManager(side.trust()), SslProvider.JDK)
        .protocols(side.protocols())
        .build();
  }

  /// Returns the headers that carry a login.
  public static Metadata headers(Login login) {
    Metadata headers = new Metadata();
    headers.put(AUTHORIZATION, login.header());
    return headers;
  }

  /// Returns the login in the headers of a call; empty if there is none, or a malformed one.
  public static Optional<Login> login(Metadata headers) {
    return Login.ofHeader(headers.get(AUTHORIZATION));
  }
}
