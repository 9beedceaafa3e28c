package io.halcyon.rpc.security;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/// Builds TLS contexts for gRPC that use the JDK's TLS implementation.
public final class SslContexts {
  private SslContexts() {}

  /// Returns a new context for channels.
  public static SslContext client(KeyManager keys, TrustManager trust, List<String> protocols) {
    try {
      return build(SslContextBuilder.forClient().keyManager(keys), trust, protocols);
    } catch (SSLException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }

  /// Returns a new context for a server.
  ///
  /// @param mutual whether clients must present a certificate
  public static SslContext server(
      KeyManager keys, TrustManager trust, List<String> protocols, boolean mutual)
      throws SSLException {
    ClientAuth clientAuth = mutual ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL;
    return build(SslContextBuilder.forServer(keys).clientAuth(clientAuth), trust, protocols);
  }

  private static SslContext build(
      SslContextBuilder builder, TrustManager trust, List<String> protocols) throws SSLException {
    return GrpcSslContexts.configure(builder.trustManager(trust), SslProvider.JDK)
        .protocols(protocols)
        .build();
  }
}
