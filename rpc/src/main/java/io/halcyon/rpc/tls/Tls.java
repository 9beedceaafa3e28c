package io.halcyon.rpc.tls;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.rpc.GrpcSecurity;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// How one process protects its connections: its certificate, and whom it accepts as client and as
/// server. Event loops carry it, so that all that runs on them is protected and nothing is left in
/// the clear by mistake. Files are read again when they change. Thread-safe.
public final class Tls {
  private static final Duration CHECK_EVERY = Duration.ofSeconds(1);
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
  private static final String[] MEMBER_PROTOCOLS = {"TLSv1.3"};

  private final RenewedCredentials credentials;
  private final Counterpart clients;
  private final Counterpart servers;
  private final SSLContext peers;
  private final SSLContext accepting;

  private final @Nullable Login login;

  private Tls(
      RenewedCredentials credentials,
      Counterpart clients,
      Counterpart servers,
      @Nullable Login login) {
    this.login = login;
    this.credentials = credentials;
    this.clients = clients;
    this.servers = servers;
    this.peers = context(Counterpart.NODE);
    this.accepting = context(clients);
  }

  /// A node: nodes and routers call it, it calls nodes.
  ///
  /// @throws IOException if the files cannot be read or used
  public static Tls node(PemFiles files) throws IOException {
    return of(files, Counterpart.NODE_OR_ROUTER, Counterpart.NODE);
  }

  /// A router: clients call it, it calls nodes.
  ///
  /// @throws IOException if the files cannot be read or used
  public static Tls router(PemFiles files) throws IOException {
    return of(files, Counterpart.CLIENT, Counterpart.NODE);
  }

  /// A client of routers, each of which must be who it was dialled as.
  ///
  /// @throws IOException if the files cannot be read or used
  public static Tls client(PemFiles files) throws IOException {
    return of(files, Counterpart.CLIENT, Counterpart.NAMED_HOST);
  }

  /// The same for a client that gives user and password with every call.
  ///
  /// @throws IOException if the files cannot be read or used
  public static Tls client(PemFiles files, Login login) throws IOException {
    return new Tls(
        new RenewedCredentials(files, CHECK_EVERY, SystemClock.INSTANCE),
        Counterpart.CLIENT,
        Counterpart.NAMED_HOST,
        login);
  }

  private static Tls of(PemFiles files, Counterpart clients, Counterpart servers)
      throws IOException {
    return new Tls(
        new RenewedCredentials(files, CHECK_EVERY, SystemClock.INSTANCE), clients, servers, null);
  }

  /// For tests, which do not wait for files to be looked at again.
  static Tls of(PemFiles files, Counterpart clients, Counterpart servers, PhysicalClock clock)
      throws IOException {
    return new Tls(new RenewedCredentials(files, CHECK_EVERY, clock), clients, servers, null);
  }

  public @Nullable Login login() {
    return login;
  }

  public PemFiles files() {
    return credentials.files();
  }

  /// Returns when the certificate in use or one of its issuers expires; empty without a
  /// certificate.
  public Optional<Instant> certificateExpiry() {
    return credentials.current().expiry();
  }

  /// One end of a connection, in the JDK's types.
  ///
  /// @param mutual whether the other end is a node or router, which must show a certificate
  public record Side(KeyManager keys, TrustManager trust, List<String> protocols, boolean mutual) {}

  /// Returns what this process dials servers with.
  public Side clientSide() {
    return side(servers);
  }

  /// Returns what this process accepts clients with.
  ///
  /// @throws IOException if there is no certificate to show
  public Side serverSide() throws IOException {
    if (credentials.current().key() == null) {
      throw new IOException("a server needs a certificate and its key");
    }
    return side(clients);
  }

  private Side side(Counterpart other) {
    return new Side(
        credentials,
        new CounterpartCheck(credentials, other),
        List.of(other.isMember() ? MEMBER_PROTOCOLS : PROTOCOLS),
        other.isMember());
  }

  /// Returns the context of a gRPC server. Needs `io.halcyon:rpc` on the class path.
  ///
  /// @throws IOException if there is no certificate to show
  public SslContext grpcServer() throws IOException {
    return GrpcSecurity.serverContext(this);
  }

  /// Returns a context for gRPC channels. Needs `io.halcyon:rpc` on the class path.
  public SslContext grpcClient() {
    return GrpcSecurity.clientContext(this);
  }

  /// Returns an engine for a connection between nodes that is not gRPC's.
  ///
  /// @param dialling whether this end has opened the connection
  public SSLEngine peerEngine(boolean dialling) {
    SSLEngine engine = peers.createSSLEngine();
    engine.setUseClientMode(dialling);
    engine.setNeedClientAuth(!dialling);
    engine.setEnabledProtocols(MEMBER_PROTOCOLS);
    return engine;
  }

  /// Returns a socket over one that was accepted, which is closed with it. The handshake is still
  /// to come; the client need not show a certificate.
  public SSLSocket over(Socket accepted) throws IOException {
    return over(accepted, new byte[0]);
  }

  /// The same when the first bytes of the handshake have been read already.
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

  /// Returns what an HTTPS server shows its certificate with.
  public SSLContext accepting() {
    return accepting;
  }

  private SSLContext context(Counterpart counterpart) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {credentials},
          new TrustManager[] {new CounterpartCheck(credentials, counterpart)},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no TLS", e);
    }
  }
}
