package io.halcyon.rpc.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.halcyon.certificates.CertificateAuthority;
import io.halcyon.certificates.Subject;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.RpcServer;
import io.halcyon.rpc.RpcServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who gets through to whom, over real connections.
class TlsIT {
  private static final Duration VALIDITY = Duration.ofDays(2);
  private static final List<String> HOSTS = List.of("127.0.0.1");

  @TempDir private Path directory;
  private final FakeClock clock = new FakeClock(0);
  private CertificateAuthority authority;
  private @Nullable EventLoops serving;
  private @Nullable RpcServer server;

  @BeforeEach
  void issue() throws IOException {
    authority = CertificateAuthority.create(directory, VALIDITY);
    authority.issue(Subject.NODE, HOSTS, VALIDITY);
    authority.issue(Subject.ROUTER, HOSTS, VALIDITY);
    authority.issue(Subject.user("alice"), List.of(), VALIDITY);
  }

  @AfterEach
  void close() {
    if (server != null && serving != null) {
      server.close();
      serving.close();
    }
  }

  private void serve(Tls tls) throws IOException {
    EventLoops loops = EventLoops.start(1, tls);
    serving = loops;
    server =
        RpcServer.builder(
                RpcServerConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                loops)
            .start();
  }

  private PemFiles files(String name) {
    return new PemFiles(
        authority.certificateFile(),
        directory.resolve(name + ".crt"),
        directory.resolve(name + ".key"));
  }

  private PemFiles trusting() {
    return PemFiles.trusting(authority.certificateFile());
  }

  private Status.Code call(@Nullable Tls tls) {
    return call(tls, "127.0.0.1");
  }

  private Status.Code call(@Nullable Tls tls, String host) {
    try (EventLoops loops = EventLoops.start(1, tls)) {
      ManagedChannel channel =
          Channels.open(host + ":" + Objects.requireNonNull(server).port(), loops);
      try {
        HealthGrpc.newBlockingStub(channel)
            .withDeadlineAfter(30, TimeUnit.SECONDS)
            .check(HealthCheckRequest.getDefaultInstance());
        return Status.Code.OK;
      } catch (StatusRuntimeException e) {
        return e.getStatus().getCode();
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void aNodeServesNodesAndRoutersOnly() throws IOException {
    serve(Tls.node(files("node")));

    assertThat(call(Tls.node(files("node")))).isEqualTo(Status.Code.OK);
    assertThat(call(Tls.router(files("router")))).isEqualTo(Status.Code.OK);
    assertThat(call(Tls.client(files("client.alice")))).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(call(Tls.client(trusting()))).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(call(null)).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void aRouterServesClientsThatTrustItsAuthorityAndReachItByItsName() throws IOException {
    serve(Tls.router(files("router")));
    Path other = directory.resolve("other");
    CertificateAuthority stranger = CertificateAuthority.create(other, VALIDITY);
    stranger.issue(Subject.user("alice"), List.of(), VALIDITY);

    assertThat(call(Tls.client(trusting()))).isEqualTo(Status.Code.OK);
    assertThat(call(Tls.client(files("client.alice")))).isEqualTo(Status.Code.OK);
    assertThat(call(Tls.client(trusting()), "localhost"))
        .as("a name that the certificate does not have")
        .isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(call(Tls.client(PemFiles.trusting(stranger.certificateFile()))))
        .as("the server's authority is not trusted")
        .isEqualTo(Status.Code.UNAVAILABLE);
    PemFiles strangers =
        new PemFiles(
            authority.certificateFile(),
            other.resolve("client.alice.crt"),
            other.resolve("client.alice.key"));
    assertThat(call(Tls.client(strangers)))
        .as("the client's authority is not trusted")
        .isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void aRouterDoesNotPassForANode() throws IOException {
    serve(Tls.router(files("router")));

    assertThat(call(Tls.node(files("node")))).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void renewedFilesCountForTheNextConnectionAndDamagedOnesDoNot() throws IOException {
    serve(Tls.of(files("router"), PeerRole.CLIENT, PeerRole.NODE, clock));
    Path before = directory.resolve("before.crt");
    Files.copy(authority.certificateFile(), before);
    assertThat(call(Tls.client(PemFiles.trusting(before)))).isEqualTo(Status.Code.OK);

    Files.writeString(directory.resolve("router.key"), "half a fi");
    clock.advance(Duration.ofSeconds(2));
    assertThat(call(Tls.client(PemFiles.trusting(before))))
        .as("the certificate before goes on")
        .isEqualTo(Status.Code.OK);

    Path renewed = directory.resolve("renewed");
    CertificateAuthority next = CertificateAuthority.create(renewed, VALIDITY);
    next.issue(Subject.ROUTER, HOSTS, VALIDITY);
    for (String file : List.of("ca.crt", "router.crt", "router.key")) {
      Files.write(directory.resolve(file), Files.readAllBytes(renewed.resolve(file)));
    }
    clock.advance(Duration.ofSeconds(2));

    assertThat(call(Tls.client(PemFiles.trusting(next.certificateFile()))))
        .isEqualTo(Status.Code.OK);
    assertThat(call(Tls.client(PemFiles.trusting(before)))).isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void aServerNeedsFilesThatBelongTogether() throws IOException {
    serve(Tls.router(files("router")));
    PemFiles mixed =
        new PemFiles(
            authority.certificateFile(),
            directory.resolve("node.crt"),
            directory.resolve("router.key"));

    assertThatThrownBy(() -> Tls.node(files("absent")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("absent");
    assertThatThrownBy(() -> Tls.node(mixed))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("not that of the certificate");
    assertThatThrownBy(() -> Tls.client(trusting()).grpcServer()).isInstanceOf(IOException.class);
  }
}
