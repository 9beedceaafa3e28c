package io.halcyon.rpc.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.certificates.CertificateAuthority;
import io.halcyon.certificates.Subject;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StalledClientsTest {
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Duration NEVER = Duration.ofDays(1);
  private static final String WITHOUT_BODY = "POST /metrics HTTP/1.1\r\nContent-Length: 9\r\n\r\n";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final HttpEndpoints.Builder pages = HttpEndpoints.builder().metrics(() -> "up 1\n");
  private int port;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void requestsWhoseBodyNeverComesTakeNoSlots() throws IOException {
    pages.page("/page", () -> HttpPage.json("{}"));
    start(NEVER);
    for (int i = 0; i < 100; i++) {
      // The server answers this header once it has read the request's head.
      Socket stalled = send(WITHOUT_BODY.replaceFirst("\r\n", "\r\nExpect: 100-continue\r\n"));
      assertThat(status(stalled)).isEqualTo(100);
    }
    for (String path : List.of("/healthz", "/readyz", "/metrics", "/page")) {
      assertThat(status(get(path))).as(path).isEqualTo(200);
    }
  }

  @Test
  void slowPagesDoNotTakeTheSlotsOfProbesAndMetrics() throws IOException {
    Semaphore entered = new Semaphore(0);
    CompletableFuture<HttpPage> slow = new CompletableFuture<>();
    pages.page(
        "/slow",
        () -> {
          entered.release();
          return slow.join();
        });
    start(NEVER);
    List<Socket> waiting = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      waiting.add(get("/slow"));
    }
    entered.acquireUninterruptibly(64);

    assertThat(status(get("/slow"))).isEqualTo(503);
    for (String path : List.of("/healthz", "/readyz", "/metrics")) {
      assertThat(status(get(path))).as(path).isEqualTo(200);
    }
    slow.complete(HttpPage.json("{}"));
    for (Socket each : waiting) {
      assertThat(status(each)).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /hea",
        "GET /healthz HTTP/1.1\r\nHost: a",
        WITHOUT_BODY,
        "HEAD /healthz HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nab"
      })
  void anIncompleteRequestTimesOut(String request) throws IOException {
    start(SHORT);
    assertClosedByServer(send(request));
  }

  @Test
  void anIncompleteTlsHandshakeTimesOut(@TempDir Path directory) throws IOException {
    Duration validity = Duration.ofDays(1);
    var authority = CertificateAuthority.create(directory, validity);
    Path certificate = authority.issue(Subject.ROUTER, List.of("localhost"), validity);
    var files =
        new PemFiles(authority.certificateFile(), certificate, directory.resolve("router.key"));
    pages.guarded(Tls.router(files), (login, from) -> Optional.empty());
    start(SHORT);
    // The first three bytes of a handshake record.
    assertClosedByServer(send("\026\003\001"));
  }

  @Test
  void aClientThatNeverReadsTimesOut() throws IOException {
    HttpPage large = new HttpPage(200, "text/plain", new byte[32 << 20]);
    pages.page("/large", () -> large);
    start(SHORT);
    Socket client = get("/large");
    // Writes block when the buffers are full, and fail when the server closes the connection.
    assertThatThrownBy(
            () -> {
              while (true) {
                client.getOutputStream().write(new byte[65536]);
              }
            })
        .isInstanceOf(SocketException.class);
  }

  @Test
  void theOldestStalledClientMakesRoomForANewOne() throws IOException {
    start(NEVER);
    String stalling = WITHOUT_BODY.replaceFirst("\r\n", "\r\nExpect: 100-continue\r\n");
    Socket oldest = send(stalling);
    assertThat(status(oldest)).isEqualTo(100);
    for (int i = 0; i < 256; i++) {
      assertThat(status(send(stalling))).isEqualTo(100);
    }
    assertClosedByServer(oldest);
    assertThat(status(get("/healthz"))).isEqualTo(200);
  }

  private void start(Duration timeout) throws IOException {
    HttpEndpoints endpoints = pages.clientTimeout(timeout).start(0);
    opened.add(endpoints);
    port = endpoints.port();
  }

  private Socket get(String path) throws IOException {
    return send("GET " + path + " HTTP/1.1\r\n\r\n");
  }

  private Socket send(String request) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    opened.add(socket);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return socket;
  }

  private static int status(Socket socket) throws IOException {
    byte[] start = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
    return Integer.parseInt(new String(start, US_ASCII).substring("HTTP/1.1 ".length()));
  }

  private static void assertClosedByServer(Socket socket) throws IOException {
    try {
      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
          .doesNotContain("200 OK");
    } catch (SocketException e) {
      // The server closed the connection before it had read everything.
      assertThat(e).hasMessageContaining("reset");
    }
  }
}
