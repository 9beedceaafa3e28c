package io.halcyon.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Write;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.integration.PrometheusText;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.rpc.FreePorts;
import io.halcyon.rpc.tls.TlsConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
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
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The console of a cluster with TLS and users, over HTTP and in headless Chromium, which leaves
/// screenshots in `target`.
@Timeout(300)
class ConsoleIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String ADMIN = basic("halcyon:first");
  private static final String MARKUP = "<img src=x>&amp;";
  private static final List<String> PRIVILEGED =
      List.of(
          "privileged",
          "activity",
          "cluster-activity",
          "statements",
          "connections",
          "tenants",
          "databases",
          "tables",
          "hot-keys",
          "jobs",
          "schedules",
          "subscriptions",
          "slots");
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
            .spreadTables()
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
    return send(request).statusCode();
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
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
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void onlySuperusersSeeStatementsAndActAndOnlyOverHttps() throws Exception {
    String plain = "http://" + cluster.routerHttpAddress();
    assertThat(status(get(plain + "/cluster.json", "none"))).isEqualTo(200);
    for (String name : PRIVILEGED) {
      String path = "/" + name + ".json";
      assertThat(status(get(plain + path, ADMIN))).as(path).isEqualTo(403);
      assertThat(status(get(guarded + path, basic("ann:second")))).as(path).isEqualTo(401);
    }
    assertThat(status(post(plain + "/rebalance/pause", ADMIN).header("Halcyon-Action", "1")))
        .isEqualTo(405);
    for (String other :
        List.of(
            "none",
            basic("halcyon:wrong"),
            basic("halcyon:"),
            basic("halcyon:\u00ad"),
            basic("ann:second"))) {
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
  void publicDocumentsHaveNoNamesKeysOrStatements() throws Exception {
    cluster.client().put("secret", "secret");
    cluster
        .client()
        .sql()
        .update("CREATE TABLE secret (id text PRIMARY KEY); INSERT INTO secret VALUES ('secret')");

    for (String path : List.of("/cluster.json", "/history.json", "/metrics")) {
      var response = send(get("http://" + cluster.routerHttpAddress() + path, "none"));
      assertThat(response.statusCode()).isEqualTo(200);
      assertThat(response.body()).doesNotContain("secret");
    }
    String metrics =
        Eventually.matches(
            "a tenant has series of its own",
            Duration.ofMinutes(1),
            () -> send(get("http://" + cluster.routerHttpAddress() + "/metrics", "none")).body(),
            body -> body.matches("(?s).*database=\"\\w+\",role=\"\\w+\".*"));
    assertThat(metrics).doesNotContainPattern("(database|role)=\"[^\"\\d]");
  }

  @Test
  void metricsCountErrorsAndConnectionsAndWatchDisksAndCertificates() throws Exception {
    cluster.client().sql().update("CREATE USER single PASSWORD 'first' CONNECTION LIMIT 1");
    try (Connection connection = connect(cluster.router(), "single");
        Statement statement = connection.createStatement()) {
      assertThatThrownBy(() -> connect(cluster.router(), "single"))
          .hasMessageContaining("too many");
      assertThatThrownBy(() -> statement.execute("SELECT 1 / 0")).hasMessageContaining("zero");
      assertThatThrownBy(() -> cluster.client().sql().query("SELECT 1 / 0"))
          .hasMessageContaining("zero");
      assertThatThrownBy(() -> statement.execute("DO $$BEGIN RAISE SQLSTATE 'ZZ123'; END$$"))
          .hasMessageContaining("ZZ123");

      PrometheusText router = PrometheusText.of(cluster.routerHttpAddress());
      assertThat(router.value("halcyon_router_sql_errors_total{class=\"22\"}")).isEqualTo(2);
      assertThat(router.value("halcyon_router_sql_errors_total{class=\"other\"}")).isEqualTo(1);
      assertThat(router.sum("halcyon_router_sql_connections_refused_total")).isEqualTo(1);
      assertThat(router.value("halcyon_router_sql_connections{protocol=\"postgres\"}"))
          .isEqualTo(1);
      assertThat(router.value("halcyon_router_sql_connections_limit{protocol=\"postgres\"}"))
          .isEqualTo(RouterConfig.DEFAULT.postgres().connectionsMax());
      for (var process :
          List.of(router, PrometheusText.of(cluster.node(1).config().httpListen()))) {
        assertThat(process.sum("halcyon_disk_free_bytes"))
            .isBetween(1.0, process.sum("halcyon_disk_capacity_bytes"));
        assertThat(process.sum("halcyon_certificate_expiry_seconds")).isPositive().isFinite();
      }
    }
  }

  @Test
  @Tag("environment")
  void anOperatorSeesTheWholeClusterAndUndoesADataMove() throws Exception {
    try (ConsoleBrowser browser = new ConsoleBrowser()) {
      browser.open("http://" + cluster.routerHttpAddress() + "/#connections", "none");
      browser.awaitText("warnings", "for superusers");
      browser.open(guarded, ADMIN);
      String address;
      try (Router second = startSecondRouter(0)) {
        address = second.grpcAddress();
        Eventually.holds("the second router is ready", second::ready);
        seesALockChain(browser, second);
        seesStatementsTablesAndJobs(browser);
        seesTenants(browser);
        seesASubscription(browser);
        browser.show("Processes");
        for (String process : List.of("n1 \\S+", cluster.routerAddress(), address)) {
          browser.awaitMatch("process-list", process + " up \\S+ \\w+ [\\d.]+ of \\d+ [\\d.]+ .iB");
        }
        assertThat(browser.count("#cpu-chart path[d^=M][stroke]")).isEqualTo(3);
      }
      browser.awaitText("process-list", address + " no answer");
      seesARouterDieAndReturn(browser, address);
      assertThat(browser.count("img")).as("elements made of users' text").isZero();
      undoesADataMove(browser);
      isToldOfAChangedPassword(browser);
    }
  }

  private static void seesALockChain(ConsoleBrowser browser, Router second) throws Exception {
    String lock = "SELECT id AS \"" + MARKUP + "\" FROM accounts WHERE id = 4711 FOR UPDATE";
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection remote = connect(second, "halcyon");
        Statement waiter = remote.createStatement();
        SqlSession holder = cluster.client().sql().open()) {
      holder.update(
          "CREATE TABLE accounts (id int PRIMARY KEY); INSERT INTO accounts VALUES (4711)");
      int pid = holder.query("SELECT pg_backend_pid() AS pid").getFirst().getInt("pid");
      holder.update("BEGIN");
      holder.query(lock);
      assertThatThrownBy(() -> waiter.execute(lock + " NOWAIT")).hasMessageContaining("lock");
      var waiting = threads.submit(() -> waiter.execute(lock));

      browser.show("Connections");
      assertThat(
              browser.awaitMatch(
                  "lock-chains", pid + " .* idle in transaction .* └ .* blocked by " + pid))
          .contains(MARKUP + " 127.0.0.1", lock.replace("4711", "?"));
      browser.awaitText("connection-list", second.grpcAddress());
      browser.screenshots();
      browser.show("Statements");
      browser.awaitText(
          "running", "lock halcyon " + second.grpcAddress() + " " + lock.replace("4711", "?"));
      browser.awaitText(
          "conflicts", "lock not available " + second.grpcAddress() + " accounts(id=4711)");
      assertThat(browser.awaitText("slow", "PASSWORD ?")).doesNotContain("first", "= 4711");
      keepsASelectionWhileItUpdates(browser, Integer.toString(pid));
      holder.update("ROLLBACK");
      assertThat(waiting.get()).isTrue();
      browser.awaitText("lock-chains", "No connection is blocked");
      keepsALongStatementScrolled(browser, holder);
      browser.show("Statements");
    }
  }

  private static void keepsASelectionWhileItUpdates(ConsoleBrowser browser, String pid) {
    browser.show("Overview");
    browser.awaitText("findings", pid);
    browser.select("findings", pid);
    browser.awaitChange("findings");
    assertThat(browser.selection()).isEqualTo(pid);

    browser.show("Connections");
    browser.select("lock-chains", pid);
    browser.awaitChange("lock-chains");
    assertThat(browser.selection()).isEqualTo(pid);
  }

  private static void keepsALongStatementScrolled(ConsoleBrowser browser, SqlSession session) {
    session.query("SELECT 1 AS tall WHERE true" + " AND true IS NOT NULL".repeat(40));
    browser.awaitText("connection-list", "AS tall");
    String box =
        "[...document.querySelectorAll('#connection-list .clipped')].find(e => e.innerText.includes('AS tall'))";
    assertThat(browser.script(box + ".scrollTop = 20; return " + box + ".scrollTop"))
        .isEqualTo("20");
    browser.select("connection-list", "tall");
    browser.awaitChange("connection-list");
    // The second click reverses the rows.
    for (int i = 0; i < 2; i++) {
      var _ = browser.script("document.querySelector('#connection-list th button').click()");
      assertThat(browser.script("return " + box + ".scrollTop")).isEqualTo("20");
      assertThat(browser.selection()).isEqualTo("tall");
    }
  }

  private static void seesARouterDieAndReturn(ConsoleBrowser browser, String address)
      throws IOException {
    browser.show("Overview");
    browser.awaitText("findings", "router " + address + ": has stopped");
    browser.awaitText("health", "needs attention");
    try (Router again = startSecondRouter(URI.create("//" + address).getPort())) {
      browser.awaitMatch("findings", "^(?!.*has stopped)");
      browser.show("Processes");
      browser.awaitMatch("process-list", "^(?!.*no answer).*" + again.grpcAddress() + " up");
    }
  }

  private static void isToldOfAChangedPassword(ConsoleBrowser browser) {
    assertThatThrownBy(() -> cluster.client().sql().update("CREATE USER root PASSWORD '\u00ad'"))
        .hasMessageContaining("a visible character");
    cluster.client().sql().update("CREATE USER root SUPERUSER PASSWORD 'old'");
    browser.logIn(guarded, "root:old");
    browser.awaitText("nodes", "n1 active");
    cluster.client().sql().update("ALTER USER root PASSWORD 'new'");
    browser.awaitText("health", "login refused");
    browser.awaitMatch("warnings", "password authentication failed for user .root.*Reload");
    browser.logIn(guarded, "root:new");
    browser.awaitText("nodes", "n1 active");
  }

  @Test
  @Tag("environment")
  void withoutAQuorumNoDeadNodeIsActiveAndNothingIsAvailable() throws Exception {
    try (var three = Halcyon.cluster(3).shards(1).start();
        ConsoleBrowser browser = new ConsoleBrowser()) {
      browser.open("http://" + three.routerHttpAddress(), "none");
      browser.awaitText("health", "healthy");
      three.node(2).kill();
      three.node(3).kill();
      browser.awaitMatch("health", "^unavailable");
      browser.awaitMatch("nodes", "n1 .* n2 (no answer|down) .* n3 (no answer|down)");
      assertThat(browser.awaitText("findings", "does not answer")).doesNotContain("is replaced");
      assertThat(halcyon(three.routerAddress(), "admin cluster").out()).contains("no answer");

      three.stopRouter();
      browser.awaitText("health", "not responding");
      browser.awaitText("warnings", "This page is out of date");
    }
  }

  @Test
  @Tag("environment")
  @Tag("release")
  void anUndoIsShownAndHarmlessToRepeatAndFailsTheWaitingCommand() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        var plain = Halcyon.cluster(1).shards(2).start();
        ConsoleBrowser browser = new ConsoleBrowser()) {
      plain
          .client()
          .batch(
              IntStream.range(0, 2_000)
                  .mapToObj(i -> Write.put("k" + i, "v".repeat(500)))
                  .toList());
      String console = "http://" + plain.routerHttpAddress();
      var adding =
          threads.submit(() -> halcyon(plain.routerAddress(), "admin shard add --throttle=40KiB"));
      ClusterStates.await(plain, state -> state.getRing().getShardsList().contains(3));
      // Neither the rest of the move nor its undo can finish at this rate.
      plain
          .admin()
          .rebalance(SetRebalanceRequest.newBuilder().setBytesPerSecond(1).build(), PATIENCE);
      browser.open(console, "none");
      browser.awaitText("change-title", "Adding s3: data moves from s1, s2 to s3");
      browser.click("#undo:enabled");
      browser.confirm();

      String undoing = "Undoing the addition of s3: data moves back from s3 to s1, s2";
      browser.awaitText("change-title", undoing);
      assertThat(browser.visibleText("undo")).isEmpty();
      Run command = adding.get();
      assertThat(command.code()).isOne();
      assertThat(command.err()).contains("the change was undone: s3 is not added");
      assertThat(command.out()).isEmpty();

      browser.click("#pause");
      browser.awaitText("change-text", "paused");
      var again = post(console + "/rebalance/undo", "none").header("Halcyon-Action", "1");
      assertThat(status(again)).isEqualTo(200);
      browser.awaitMatch("change-text", "^(?!.*paused)");
      assertThat(browser.visibleText("change-title")).isEqualTo(undoing);
      plain
          .admin()
          .rebalance(SetRebalanceRequest.newBuilder().setBytesPerSecond(0).build(), PATIENCE);
      browser.awaitText("events", "s3 has ended");
      assertThat(plain.client().scan(Scan.prefix("k")).toList()).hasSize(2_000);
      assertThat(status(again)).isEqualTo(409);
    }
  }

  private static Run halcyon(String router, String words) {
    return Run.halcyon(List.of((words + " --router=" + router).split(" ")));
  }

  private static void seesStatementsTablesAndJobs(ConsoleBrowser browser) {
    assertThat(browser.awaitText("statement-list", "WHERE id = $1 FOR UPDATE halcyon halcyon 2 "))
        .doesNotContain("first", "pg_stat_statements");
    for (String sql :
        List.of(
            "CREATE DATABASE @",
            "CREATE TABLE @ (id int PRIMARY KEY, note text)",
            "INSERT INTO @ SELECT generate_series(1, 6000)",
            "CREATE INDEX ON @ (note) WHERE note <> 'private'")) {
      cluster.client().sql().update(sql.replace("@", '"' + MARKUP + '"'));
    }
    browser.show("Jobs");
    assertThat(browser.awaitText("job-list", "succeeded " + MARKUP))
        .contains("note <> ?")
        .doesNotContain("private");

    browser.show("Tables");
    browser.awaitMatch("table-list", MARKUP + " spread [\\d.]+ \\w*B (\\S+ ){4}6,000 0 0");
    browser.click("#table-list th:nth-child(8) button");
    browser.awaitText("table-list", "Deleted public." + MARKUP);
    browser.click("#table-list th:nth-child(8) button");
    browser.awaitMatch("table-list", "6,000 0 0 ?$");
    browser.click("#database option[value^='<']");
    browser.awaitText("table-list", "no tables");
    readUntilShown(browser, "hot-keys", "<img>");
  }

  private static void seesTenants(ConsoleBrowser browser) {
    try (SqlSession session = cluster.client().sql().with(SqlOptions.DEFAULT.in(MARKUP)).open()) {
      session.query("SELECT 1 /*tenant='%3Cimg%3E'*/");
      browser.show("Connections");
      browser.awaitText("connection-list", "SELECT ? tenant='%3Cimg%3E'");
    }
    browser.show("Tenants");
    browser.awaitMatch("tenant-list", MARKUP + " halcyon [\\d.]+ 0 .* 1 0 \\S+ m?s 0 B");
    browser.awaitText("tenant-list", "key-value calls halcyon");
    browser.awaitMatch("database-list", "halcyon [\\d.]+ .iB .*" + MARKUP + " 0 B");
    assertThat(browser.count("img")).isZero();
  }

  /// The subscriber is another database, and logs in over TLS by password and then by certificate.
  private static void seesASubscription(ConsoleBrowser browser) throws IOException {
    SqlClient source = cluster.client().sql();
    source.update("CREATE PUBLICATION books FOR TABLE accounts");
    source.update("CREATE DATABASE mirror");
    SqlClient mirror = source.with(SqlOptions.DEFAULT.in("mirror"));
    mirror.update("CREATE TABLE accounts (id int PRIMARY KEY CHECK (id <> 4712))");
    mirror.update(
        ("CREATE SUBSCRIPTION \"%s\" CONNECTION 'postgresql://halcyon:first@%s/halcyon"
                + "?sslmode=verify-full&sslrootcert=%s' PUBLICATION books WITH (slot_name = 'mirror')")
            .formatted(
                MARKUP,
                cluster.routerPostgresAddress(),
                cluster.directory().resolve("certificates/ca.crt")));
    browser.show("Replication");
    browser.awaitMatch("subscription-list", MARKUP + " mirror following .* 1 of 1");
    browser.awaitText("slot-list", "mirror halcyon active");
    mirror.update(
        ("ALTER SUBSCRIPTION \"%1$s\" CONNECTION 'postgresql://halcyon@%2$s/halcyon"
                + "?sslcert=%3$s.crt&sslkey=%3$s.key'")
            .formatted(
                MARKUP,
                cluster.routerPostgresAddress(),
                cluster.directory().resolve("certificates/client.halcyon")));
    source.update("INSERT INTO accounts VALUES (4712)");
    assertThat(
            browser.awaitText(
                "subscription-list", "stopped check violation (23514) in public.accounts"))
        .doesNotContain("4712");
    browser.show("Jobs");
    assertThat(browser.awaitText("job-list", "stopped check violation (23514) in public.accounts"))
        .doesNotContain("running", "id=4712");
    browser.show("Replication");
    browser.awaitText("slot-list", "no reader");
    browser.screenshots();
    mirror.update("DROP SUBSCRIPTION \"" + MARKUP + "\"");
  }

  private static void readUntilShown(ConsoleBrowser browser, String id, String wanted) {
    Eventually.holds(
        wanted + " in " + id,
        () -> {
          IntStream.range(0, 200).forEach(_ -> cluster.client().get("<img>"));
          return browser.visibleText(id).contains(wanted);
        });
  }

  private static void undoesADataMove(ConsoleBrowser browser) {
    browser.show("Overview");
    readUntilShown(browser, "hot", "%");
    browser.awaitMatch("requests-chart", "operations [\\d.,]+ /s");
    cluster.admin().rebalance(SetRebalanceRequest.newBuilder().setPaused(true).build(), PATIENCE);
    var addShard = ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance());
    cluster.admin().changeRing(addShard.build(), PATIENCE);
    browser.awaitText("events", "s3 is on n1");
    browser.awaitText("change-title", "Adding s3");
    browser.click("#undo");
    browser.confirm();
    browser.awaitText("events", "s3 has ended");
    browser.awaitText("change-title", "Rebalancing is paused");
    browser.click("#pause");
    browser.awaitText("events", "rebalancing has resumed");
  }

  private static Router startSecondRouter(int port) throws IOException {
    Path files = cluster.directory().resolve("certificates");
    return Router.start(
        RouterConfig.DEFAULT
            .withTls(
                new TlsConfig(
                    files.resolve("ca.crt"),
                    files.resolve("router.crt"),
                    files.resolve("router.key"),
                    false))
            .withContacts(List.of(cluster.node(1).config().rpcListen()))
            .withListen(new ListenConfig("127.0.0.1", port, 0, 0)));
  }

  private static Connection connect(Router router, String user) throws SQLException {
    Properties properties = new Properties();
    properties.putAll(
        Map.of(
            "user",
            user,
            "password",
            "first",
            "sslmode",
            "require",
            "sslResponseTimeout",
            "60000",
            "ApplicationName",
            MARKUP));
    return DriverManager.getConnection(
        "jdbc:postgresql://" + router.postgresAddress() + "/halcyon", properties);
  }
}
