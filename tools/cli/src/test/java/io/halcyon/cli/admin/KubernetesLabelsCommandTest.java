package io.halcyon.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.halcyon.certificates.CertificateAuthority;
import io.halcyon.certificates.Subject;
import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.node.NodeConfig;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The command against a mock of Kubernetes' API server.
@Tag("slow")
class KubernetesLabelsCommandTest {
  private static final Duration VALIDITY = Duration.ofDays(1);
  private static final String NODE =
      """
      {"metadata": {"labels": {"example.com/room": "007", "topology.kubernetes.io/region": "eu"}}}
      """;

  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path account;

  @SuppressWarnings("NullAway.Init") // set before each test
  private HttpsServer server;

  @BeforeEach
  void start() throws IOException {
    CertificateAuthority ca = CertificateAuthority.create(account, VALIDITY);
    Path certificate = ca.issue(Subject.ROUTER, List.of("127.0.0.1"), VALIDITY);
    Tls tls =
        Tls.router(new PemFiles(ca.certificateFile(), certificate, account.resolve("router.key")));
    Files.writeString(account.resolve("token"), "secret\n");
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls.accepting()));
    server.createContext("/api/v1/nodes/worker-1", KubernetesLabelsCommandTest::answer);
    server.start();
  }

  private static void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean known =
          "Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"));
      exchange.sendResponseHeaders(known ? 200 : 403, 0);
      exchange.getResponseBody().write((known ? NODE : "{}").getBytes(UTF_8));
    }
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private int run() {
    try (Terminal terminal =
        Terminal.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, false)) {
      return HalcyonCommand.line(terminal, "admin")
          .execute(
              "admin",
              "node",
              "kubernetes-labels",
              "--api=https://127.0.0.1:" + server.getAddress().getPort(),
              "--account=" + account,
              "--machine=worker-1",
              "--zone-key=example.com/room",
              "--label=rack=r1",
              "--to=" + account.resolve("halcyon.yaml"));
    }
  }

  @Test
  void aNodeReadsItsMachinesLabelsFromTheFile() throws IOException {
    assertThat(run()).as(err.toString(UTF_8)).isZero();
    String file = Files.readString(account.resolve("halcyon.yaml"));
    assertThat(
            ConfigLoader.of("node", NodeConfig.DEFAULT).file("test", file).load().value().labels())
        .isEqualTo(Map.of("host", "worker-1", "zone", "007", "region", "eu", "rack", "r1"));
  }

  @Test
  void aRefusalFailsThePod() throws IOException {
    Files.writeString(account.resolve("token"), "another");
    assertThat(run()).isEqualTo(1);
    assertThat(err.toString(UTF_8)).contains("403", "get nodes");
    assertThat(account.resolve("halcyon.yaml")).doesNotExist();
  }

  @Test
  void aServerOfAnotherAuthorityIsNotTrusted(@TempDir Path other) throws IOException {
    Path foreign = CertificateAuthority.create(other, VALIDITY).certificateFile();
    Files.write(account.resolve("ca.crt"), Files.readAllBytes(foreign));
    assertThat(run()).isEqualTo(1);
    assertThat(err.toString(UTF_8)).contains("SSLHandshakeException");
  }
}
