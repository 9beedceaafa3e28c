package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlSession;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.rpc.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/// The console of a cluster with TLS and users, over HTTP and in headless Chromium, which leaves
/// screenshots in `target`.
@Timeout(300)
class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String ADMIN = basic("halcyon:first");
  private static EmbeddedCluster cluster;
  private static String guarded;

  @BeforeAll
  static void start() throws IOException {
    int port = FreePorts.take();
    guarded = "https://127.0.0.1:" + port;
    ConsoleConfig allAreSlow = new ConsoleConfig(port, Duration.ofNanos(1));
    cluster =
        Halcyon.cluster(1)
            .shards(2)
            .tls()
            .routerSettings(config -> config.withConsole(allAreSlow))
            .start();
    cluster
        .client()
        .sql()
        .update("ALTER USER halcyon PASSWORD 'first'; CREATE USER ann PASSWORD 'second'");
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static String basic(String login) {
    return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
  }

  private static HttpRequest.Builder get(String address, String login) {
    return HttpRequest.newBuilder(URI.create(address)).header("Authorization", login);
  }

  private static HttpRequest.Builder post(String address, String login) {
    return get(address, login).POST(HttpRequest.BodyPublishers.noBody());
  }

  private static int status(HttpRequest.Builder request) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (var authority = Files.newInputStream(cluster.directory().resolve("certificates/ca.crt"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(authority));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (HttpClient http = HttpClient.newBuilder().sslContext(context).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  @Test
  void onlySuperusersSeeStatementsAndActAndOnlyOverHttps() throws Exception {
    String plain = "http://" + cluster.routerHttpAddress();
    assertThat(status(get(plain + "/cluster.json", "none"))).isEqualTo(200);
    assertThat(status(get(plain + "/activity.json", ADMIN))).isEqualTo(403);
    assertThat(status(post(plain + "/rebalance/pause", ADMIN).header("Halcyon-Action", "1")))
        .isEqualTo(405);
    for (String other : List.of("none", basic("halcyon:wrong"), basic("ann:second"))) {
      assertThat(status(get(guarded + "/activity.json", other))).isEqualTo(401);
      assertThat(status(post(guarded + "/rebalance/pause", other).header("Halcyon-Action", "1")))
          .isEqualTo(401);
    }
    assertThat(status(get(guarded + "/activity.json", ADMIN))).isEqualTo(200);
    assertThat(status(post(guarded + "/rebalance/pause", ADMIN)))
        .as("a form of another site")
        .isEqualTo(405);
  }

  @Test
  @Tag("environment")
  void anOperatorSeesWhoWaitsAndTurnsAMovementRound() throws Exception {
    ChromeDriver browser = browser();
    try (SqlSession holder = cluster.client().sql().open()) {
      browser.executeCdpCommand("Network.enable", Map.of());
      browser.executeCdpCommand(
          "Network.setExtraHTTPHeaders", Map.of("headers", Map.of("Authorization", ADMIN)));
      browser.get(guarded);
      IntStream.range(0, 2_000).forEach(i -> cluster.client().get("hot" + i % 5));
      awaitText(browser, "hot", "%");

      holder.update(
          "CREATE TABLE accounts (id int PRIMARY KEY); INSERT INTO accounts VALUES (4711)");
      cluster.admin().rebalance(SetRebalanceRequest.newBuilder().setPaused(true).build(), PATIENCE);
      cluster
          .admin()
          .changeRing(
              ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build(),
              PATIENCE);
      awaitText(browser, "events", "s3 is on n1");
      String lock = "SELECT id AS \"<b>\" FROM accounts WHERE id = 4711 FOR UPDATE";
      holder.update("BEGIN");
      holder.query(lock);
      assertThatThrownBy(() -> cluster.client().sql().query(lock + " NOWAIT"))
          .hasMessageContaining("lock");
      var waiter = CompletableFuture.supplyAsync(() -> cluster.client().sql().query(lock));
      awaitText(browser, "running", lock.replace("4711", "?"));
      awaitText(browser, "running", "lock");
      awaitText(browser, "conflicts", "lock not available");
      assertThat(awaitText(browser, "slow", "PASSWORD ?")).doesNotContain("first", "4711");
      screenshots(browser);
      holder.update("ROLLBACK");
      assertThat(waiter.get()).hasSize(1);

      browser.findElement(By.id("undo")).click();
      browser.switchTo().alert().accept();
      awaitText(browser, "events", "s3 has ended");
      awaitText(browser, "change-title", "Rebalancing is paused");
      browser.findElement(By.id("pause")).click();
      awaitText(browser, "events", "rebalancing has resumed");
    } finally {
      browser.quit();
    }
  }

  private static void screenshots(ChromeDriver browser) throws IOException {
    for (String scheme : List.of("light", "dark")) {
      browser.executeCdpCommand(
          "Emulation.setEmulatedMedia",
          Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
      Files.write(
          Path.of("target", "console-" + scheme + ".png"),
          browser.getScreenshotAs(OutputType.BYTES));
    }
  }

  private static String awaitText(ChromeDriver browser, String id, String wanted) {
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    while (true) {
      String text = String.valueOf(browser.findElement(By.id(id)).getDomProperty("textContent"));
      if (text.contains(wanted)) {
        return text;
      }
      assertThat(SystemClock.INSTANCE.monotonicNanos())
          .as("%s in %s: %s", wanted, id, text)
          .isLessThan(end);
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private static ChromeDriver browser() {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(program("chromium"))
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-component-update",
                "--disable-background-networking",
                "--window-size=1240,2300",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    options.setAcceptInsecureCerts(true);
    if ("root".equals(System.getProperty("user.name"))) {
      options.addArguments("--no-sandbox");
    }
    return new ChromeDriver(
        new ChromeDriverService.Builder().usingDriverExecutable(program("chromedriver")).build(),
        options);
  }

  private static File program(String name) {
    Optional<File> found =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(directory -> new File(directory, name))
            .filter(File::canExecute)
            .findFirst();
    assertThat(found).as("%s on the PATH; Debian has chromium-driver", name).isPresent();
    return found.orElseThrow();
  }
}
