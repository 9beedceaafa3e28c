package io.halcyon.rpc.tls;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.security.SslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings of one process: its certificate, and the clients and servers that it accepts.
///
/// The settings are attached to event loops, so every connection on those loops uses TLS and none
/// is left in plaintext by mistake. The files are reloaded when they change. Thread-safe.
public final class Tls {
  private static final Duration CHECK_EVERY = Duration.ofSeconds(1);
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
  private static final String[] MEMBER_PROTOCOLS = {"TLSv1.3"};

  private final ReloadingCredentials credentials;
  private final PeerRole clients;
  private final PeerRole servers;
  private final SSLContext peers;
  private final SSLContext accepting;

  private final @Nullable Supplier<Login> logins;

  private Tls(
      ReloadingCredentials credentials,
      PeerRole clients,
      PeerRole servers,
      @Nullable Supplier<Login> logins) {
    this.logins = logins;
    this.credentials = credentials;
    this.clients = clients;
    this.servers = servers;
    this.peers = context(PeerRole.NODE);
    this.accepting = context(clients);
  }

  /// Returns the settings of a node, which accepts nodes and routers and connects to nodes.
  ///
  /// @throws IOException if the files are unreadable or invalid
  public static Tls node(PemFiles files) throws IOException {
    return of(files, PeerRole.NODE_OR_ROUTER, PeerRole.NODE);
  }

  /// Returns the settings of a router, which accepts clients and connects to nodes.
  ///
  /// @throws IOException if the files are unreadable or invalid
  public static Tls router(PemFiles files) throws IOException {
    return of(files, PeerRole.CLIENT, PeerRole.NODE);
  }

  /// Returns the settings of a client, which verifies each router's host name.
  ///
  /// @throws IOException if the files are unreadable or invalid
  public static Tls client(PemFiles files) throws IOException {
    return of(files, PeerRole.CLIENT, PeerRole.NAMED_HOST);
  }

  /// Returns the settings of a client that also sends a user name and password with every call.
  ///
  /// @throws IOException if the files are unreadable or invalid
  public static Tls client(PemFiles files, Login login) throws IOException {
    return client(files, () -> login);
  }

  /// Returns the settings of a client whose password may change. Open sessions and streams keep the
  /// login with which they began, so the user should stay the same.
  ///
  /// @param logins returns the current login. It is invoked for each new gRPC call, possibly on a
  ///   network thread, so it must not block. If it throws, the call fails as a refused login
  /// @throws IOException if the files are unreadable or invalid
  public static Tls client(PemFiles files, Supplier<Login> logins) throws IOException {
    return new Tls(
        new ReloadingCredentials(files, CHECK_EVERY, SystemClock.INSTANCE),
        PeerRole.CLIENT,
        PeerRole.NAMED_HOST,
        logins);
  }

  private static Tls of(PemFiles files, PeerRole clients, PeerRole servers) throws IOException {
    return new Tls(
        new ReloadingCredentials(files, CHECK_EVERY, SystemClock.INSTANCE), clients, servers, null);
  }

  /// For tests, which advance the clock instead of waiting for the next reload check.
  static Tls of(PemFiles files, PeerRole clients, PeerRole servers, PhysicalClock clock)
      throws IOException {
    return new Tls(new ReloadingCredentials(files, CHECK_EVERY, clock), clients, servers, null);
  }

  public boolean hasLogin() {
    return logins != null;
  }

  /// Returns the current login; null if this process has none.
  public @Nullable Login login() {
    return logins == null ? null : logins.get();
  }

  public PemFiles files() {
    return credentials.files();
  }

  /// Returns the earliest expiry time of the current certificate and its issuers; empty without a
  /// certificate.
  public Optional<Instant> certificateExpiry() {
    return credentials.current().expiry();
  }

  /// The TLS settings of one end of a connection, as JDK types.
  ///
  /// @param mutual whether the peer is a node or router, which must present a certificate
  public record Side(KeyManager keys, TrustManager trust, List<String> protocols, boolean mutual) {}

  /// Returns the settings for outgoing connections.
  public Side clientSide() {
    return side(servers);
  }

  /// Returns the settings for incoming connections.
  ///
  /// @throws IOException if this process has no certificate
  public Side serverSide() throws IOException {
    if (credentials.current().key() == null) {
      throw new IOException("a server needs a certificate and its key");
    }
    return side(clients);
  }

  private Side side(PeerRole other) {
    return new Side(
        credentials,
        new PeerCertificateVerifier(credentials, other),
        List.of(other.isMember() ? MEMBER_PROTOCOLS : PROTOCOLS),
        other.isMember());
  }

  /// Returns the context for a gRPC server. Requires `io.halcyon:rpc` on the class path.
  ///
  /// @throws IOException if this process has no certificate
  public SslContext grpcServer() throws IOException {
    Side side = serverSide();
    return SslContexts.server(side.keys(), side.trust(), side.protocols(), side.mutual());
  }

  /// Returns a context for gRPC channels. Needs `io.halcyon:rpc` on the class path.
  public SslContext grpcClient() {
    Side side = clientSide();
    return SslContexts.client(side.keys(), side.trust(), side.protocols());
  }

  /// Returns an engine for a non-gRPC connection between nodes.
  ///
  /// @param dialling whether this end opened the connection
  public SSLEngine peerEngine(boolean dialling) {
    SSLEngine engine = peers.createSSLEngine();
    engine.setUseClientMode(dialling);
    engine.setNeedClientAuth(!dialling);
    engine.setEnabledProtocols(MEMBER_PROTOCOLS);
    return engine;
  }

  /// Wraps an accepted socket in TLS, without starting the handshake. Closing the result closes the
  /// accepted socket. A client certificate is optional.
  public SSLSocket over(Socket accepted) throws IOException {
    return over(accepted, new byte[0]);
  }

  /// Like {@link #over(Socket)}, for a socket from which the first bytes of the handshake were
  /// already read.
  public SSLSocket over(Socket accepted, byte[] consumed) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            accepting
                .getSocketFactory()
                .createSocket(
                    accepted,
                    consumed.length == 0 ? null : new ByteArrayInputStream(consumed),
                    true);
    socket.setWantClientAuth(true);
    socket.setEnabledProtocols(PROTOCOLS);
    return socket;
  }

  /// Returns the context for an HTTPS server.
  public SSLContext accepting() {
    return accepting;
  }

  private SSLContext context(PeerRole peerRole) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {credentials},
          new TrustManager[] {new PeerCertificateVerifier(credentials, peerRole)},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }
}
