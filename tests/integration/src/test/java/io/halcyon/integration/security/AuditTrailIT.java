package io.halcyon.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.ManagedChannel;
import io.halcyon.cli.Run;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.router.audit.AuditDelivery;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FreePorts;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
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
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.slf4j.LoggerFactory;

/// What logins, administrative calls, backups and feeds leave in the audit trail.
class AuditTrailIT {
  private static final String PASSWORD = "hunter2";
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(AuditTrail.LOGGER);
  private static final Output OUTPUT = new Output();

  @TempDir static Path directory;

  private static EmbeddedCluster cluster;
  private static int consolePort;

  private static final class Output extends AppenderBase<ILoggingEvent> {
    final Queue<Map<String, String>> lines = new ConcurrentLinkedQueue<>();
    volatile boolean full;

    @Override
    protected void append(ILoggingEvent event) {
      if (full) {
        AuditDelivery.failed(new IOException("No space left on device"));
        return;
      }
      Map<String, String> line = new HashMap<>(Map.of("message", event.getMessage()));
      event.getKeyValuePairs().forEach(pair -> line.put(pair.key, String.valueOf(pair.value)));
      lines.add(line);
    }
  }

  @BeforeAll
  static void start() throws IOException {
    OUTPUT.start();
    LOGGER.addAppender(OUTPUT);
    consolePort = FreePorts.take();
    var destinations =
        new DestinationsConfig(
            Map.of("vault", Files.createDirectory(directory.resolve("vault")).toString()),
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of());
    cluster =
        Halcyon.cluster(1)
            .shards(2)
            .tls()
            .routerSettings(config ->
                config
                    .withDestinations(destinations)
                    .withConsole(new ConsoleConfig(consolePort, Duration.ofSeconds(1))))
            .start();
    for (String user : List.of("ann", "bob", "cy", "boss SUPERUSER")) {
      sql("CREATE USER " + user + " PASSWORD '" + PASSWORD + "'");
    }
    sql("GRANT READ, WRITE ON KEYS 'app/' TO ann, bob");
    sql("CREATE TABLE orders (id int PRIMARY KEY)");
  }

  @AfterAll
  static void stop() {
    cluster.close();
    LOGGER.detachAppender(OUTPUT);
  }

  @AfterEach
  void noRecordHasAPassword() {
    assertThat(OUTPUT.lines.toString()).doesNotContain(PASSWORD, "SCRAM-SHA-256$");
  }

  private static void sql(String text) {
    cluster.client().sql().update(text);
  }

  private static Path certificate(String name) {
    return cluster.directory().resolve("certificates").resolve(name);
  }

  private static Tls tls(String user, String password) throws IOException {
    return Tls.client(PemFiles.trusting(certificate("ca.crt")), new Login(user, password));
  }

  private static HalcyonClient grpc(String user, String password) throws IOException {
    return HalcyonClient.builder()
        .addresses(cluster.routerAddress())
        .timeout(Duration.ofMinutes(2))
        .tls(tls(user, password))
        .build();
  }

  private static Connection postgres(String user, String password, String rest)
      throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + cluster.routerPostgresAddress() + "/" + rest, user, password);
  }

  private static void administer(String words) {
    PemFiles files = Objects.requireNonNull(cluster.endpoints().tls()).files();
    Run run =
        Run.halcyon(
            List.of(
                "%s --router=%s --tls-ca=%s --tls-cert=%s --tls-key=%s"
                    .formatted(
                        words,
                        cluster.routerAddress(),
                        files.authorities(),
                        files.certificate(),
                        files.key())
                    .split(" ", -1)));
    assertThat(run.code()).as(run.err()).isZero();
  }

  private static void drain(String user, long node) throws IOException {
    try (EventLoops loops = EventLoops.start(1, tls(user, PASSWORD))) {
      ManagedChannel channel = Channels.open(cluster.routerAddress(), loops);
      try {
        var _ =
            AdminGrpc.newBlockingStub(channel)
                .drainNode(DrainNodeRequest.newBuilder().setNode(node).build());
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static int console(String user, String password, String path) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    TrustManager trust = Tls.client(PemFiles.trusting(certificate("ca.crt"))).clientSide().trust();
    context.init(null, new TrustManager[] {trust}, null);
    byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    try (HttpClient http = HttpClient.newBuilder().sslContext(context).build()) {
      return http.send(
              HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + consolePort + path))
                  .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                  .header("Halcyon-Action", "1")
                  .POST(HttpRequest.BodyPublishers.noBody())
                  .build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  /// Returns the records that have all these fields, each given as `name=value`.
  private static List<Map<String, String>> records(String... fields) {
    return OUTPUT.lines.stream()
        .filter(line ->
            Stream.of(fields)
                .map(field -> field.split("=", 2))
                .allMatch(field -> field[1].equals(line.get(field[0]))))
        .toList();
  }

  private static Map<String, String> await(String... fields) {
    Eventually.holds(List.of(fields).toString(), () -> !records(fields).isEmpty());
    return records(fields).getLast();
  }

  /// Waits for an attempt, and returns its outcome.
  private static Map<String, String> outcomeOf(String... fields) {
    String id = await(fields).get("id");
    assertThat(records("id=" + id).getFirst()).containsEntry("message", "attempt");
    return await("id=" + id, "message=outcome");
  }

  @Test
  void postgresLoginsAndTheirRefusals() throws SQLException {
    postgres("cy", PASSWORD, "halcyon").close();
    assertThatThrownBy(() -> postgres("cy", PASSWORD + "!", "halcyon")).isNotNull();
    assertThatThrownBy(() -> postgres("cy", PASSWORD, "absent")).isNotNull();
    assertThatThrownBy(() -> postgres("cy", PASSWORD, "halcyon?sslmode=disable")).isNotNull();
    assertThatThrownBy(
            () -> postgres("cy", PASSWORD, "halcyon?options=-c%20lock_timeout=" + PASSWORD))
        .isNotNull();

    assertThat(await("message=login", "user=cy", "protocol=postgres"))
        .containsEntry("method", "password")
        .containsEntry("authenticated", "true")
        .containsEntry("from", "127.0.0.1")
        .containsEntry("database", "halcyon")
        .containsKey("session");
    assertThat(await("message=login refused", "user=cy", "sqlstate=28P01"))
        .containsEntry("authenticated", "false")
        .containsEntry("from", "127.0.0.1");
    await("message=login refused", "user=cy", "database=absent", "sqlstate=3D000");
    await("message=login refused", "user=cy", "sqlstate=22023");
    await("message=login refused", "why=this server takes only connections with TLS");
  }

  @Test
  void aGrpcConnectionLogsInOnceAndItsRefusalsAreRecorded() throws IOException {
    try (HalcyonClient ann = grpc("ann", PASSWORD)) {
      ann.put("app/1", "v");
      for (int i = 0; i < 20; i++) {
        ann.sql().query("SELECT 1");
      }
      assertThatThrownBy(() -> ann.get("salaries/bob")).hasMessageContaining("denied");
      SqlOptions unseen = SqlOptions.DEFAULT.with("pgaudit.log", "none");
      assertThatThrownBy(() -> ann.sql().with(unseen).query("SELECT 1"))
          .hasMessageContaining("permission denied");
    }
    try (HalcyonClient stranger = grpc("eve", PASSWORD)) {
      assertThatThrownBy(() -> stranger.get("k")).hasMessageContaining("login refused");
    }

    assertThat(records("message=login", "user=ann", "protocol=grpc"))
        .extracting(line -> line.get("session"))
        .isNotEmpty()
        .hasSizeLessThan(5)
        .doesNotHaveDuplicates();
    await("message=refused", "user=ann", "did=READ", "object=keys 'salaries/'");
    await("message=login refused", "user=ann", "did=CONNECT", "sqlstate=42501");
    await("message=login refused", "user=eve", "protocol=grpc", "from=127.0.0.1");
    await("message=login", "user=halcyon", "method=certificate");
  }

  @Test
  void aClientWithoutKeyPrivilegesIsRefusedOnlyWhatItAsksFor() throws IOException {
    try (HalcyonClient cy = grpc("cy", PASSWORD)) {
      cy.sql().query("SELECT 1");
      assertThatThrownBy(() -> cy.get("app/1")).hasMessageContaining("permission denied for keys");
    }
    assertThat(records("did=Kv/Pipeline")).isEmpty();
    await("message=refused", "user=cy", "did=READ", "object=keys 'app/'");
  }

  @Test
  void aRoleThatTheUserLacksIsRefusedAtLogin() {
    assertThatThrownBy(() -> postgres("bob", PASSWORD, "halcyon?options=-c%20role=boss"))
        .hasMessageContaining("permission denied to set role");
    await("message=login refused", "user=bob", "protocol=postgres", "sqlstate=42501");
    assertThat(records("user=bob", "role=boss")).isEmpty();
  }

  @Test
  void administrativeCallsAndConsoleActions() throws Exception {
    administer("admin rebalance pause");
    assertThat(console("boss", PASSWORD, "/rebalance/pause")).isEqualTo(200);
    assertThat(console("boss", PASSWORD, "/rebalance/resume")).isEqualTo(200);
    assertThat(console("bob", PASSWORD, "/rebalance/pause")).isEqualTo(401);
    assertThatThrownBy(() -> drain("bob", 1)).hasMessageContaining("PERMISSION_DENIED");
    assertThatThrownBy(() -> drain("boss", 99)).hasMessageContaining("INVALID_ARGUMENT");

    assertThat(outcomeOf("protocol=grpc", "did=Admin/SetRebalance", "change=paused: true"))
        .containsEntry("user", "halcyon")
        .containsEntry("outcome", "succeeded");
    assertThat(outcomeOf("protocol=console", "change=paused: true"))
        .containsEntry("user", "boss")
        .containsEntry("outcome", "succeeded");
    assertThat(outcomeOf("did=Admin/DrainNode", "object=node 99"))
        .containsEntry("outcome", "failed")
        .containsEntry("status", "INVALID_ARGUMENT");
    await("message=refused", "user=bob", "did=Admin/DrainNode", "status=PERMISSION_DENIED");
    await("message=login refused", "user=bob", "protocol=console");
    assertThat(records("message=login", "protocol=console")).hasSize(1);
    assertThat(records("did=Admin/GetCluster")).isEmpty();
  }

  @Test
  void aBackupAndARestoreByCommandLeaveAFewRecords() throws IOException {
    sql("CREATE DATABASE shop");
    for (int i = 0; i < 12; i++) {
      cluster.client().put("big/" + i, "x".repeat(500_000));
    }
    Path place = directory.resolve("by-command");
    administer("backup create --to " + place);
    administer("restore --from " + place + " --database shop --as copied");
    administer("restore --from " + place + " --prefix big/ --overwrite");

    Map<String, String> export = outcomeOf("did=Backup/Export", "object=" + place);
    assertThat(export).containsEntry("outcome", "succeeded");
    assertThat(Integer.valueOf(export.get("calls"))).isGreaterThan(2);
    assertThat(records("did=Backup/Export")).hasSize(2);
    assertThat(outcomeOf("did=Backup/FinishTables", "object=database shop"))
        .containsEntry("change", "restore as copied")
        .containsEntry("outcome", "succeeded");
    assertThat(Integer.valueOf(outcomeOf("did=Backup/Load").get("calls"))).isGreaterThan(2);
    assertThat(records("did=Backup/Load")).hasSizeLessThanOrEqualTo(4);
  }

  @Test
  void jobsAreRecordedInTheNameOfTheirSubmitter() throws SQLException {
    try (Connection boss = postgres("boss", PASSWORD, "halcyon");
        Statement statement = boss.createStatement()) {
      statement.execute("BACKUP TO vault 'job'");
      statement.execute("RESTORE TABLE orders FROM vault 'job' WITH (new_name = 'again')");
      assertThatThrownBy(() -> statement.execute("RESTORE TABLE absent FROM vault 'job'"))
          .isNotNull();
      statement.execute("CREATE FEED FOR TABLE orders TO vault 'feed'");
      statement.execute("CANCEL JOB " + await("protocol=job", "did=FEED").get("job"));
    }

    assertThat(outcomeOf("protocol=job", "did=BACKUP", "place=vault/job"))
        .containsEntry("user", "boss")
        .containsEntry("outcome", "succeeded");
    assertThat(outcomeOf("protocol=job", "did=RESTORE", "change=restore as again"))
        .containsEntry("outcome", "succeeded");
    assertThat(outcomeOf("protocol=job", "did=RESTORE", "change=restore"))
        .containsEntry("outcome", "failed");
    assertThat(outcomeOf("protocol=job", "did=FEED")).containsEntry("outcome", "interrupted");
  }

  @Test
  void feedsAndReplicationStreams() throws Exception {
    try (HalcyonClient bob = grpc("bob", PASSWORD)) {
      assertThatThrownBy(() -> bob.feed(FeedSpec.tables("orders")).next()).isNotNull();
      assertThat(outcomeOf("user=bob", "did=Feeds/Follow")).containsEntry("outcome", "refused");
      sql("GRANT SELECT ON orders TO bob");
      try (Feed feed = bob.feed(FeedSpec.tables("orders"))) {
        assertThat(feed.next()).isPresent();
      }
    }
    await("user=bob", "did=FOLLOW", "object=halcyon.public.orders");
    await("user=bob", "did=Feeds/Follow", "outcome=succeeded");

    sql("CREATE PUBLICATION everything FOR ALL TABLES");
    String replication =
        "halcyon?replication=database&preferQueryMode=simple&assumeMinServerVersion=10";
    try (Connection boss = postgres("boss", PASSWORD, replication)) {
      var api = boss.unwrap(PGConnection.class).getReplicationAPI();
      api.createReplicationSlot().logical().withSlotName("s").withOutputPlugin("pgoutput").make();
      api.replicationStream()
          .logical()
          .withSlotName("s")
          .withSlotOption("proto_version", 1)
          .withSlotOption("publication_names", "everything")
          .start()
          .close();
    }
    assertThat(outcomeOf("did=CREATE_REPLICATION_SLOT", "object=slot s"))
        .containsEntry("outcome", "succeeded");
    assertThat(outcomeOf("did=START_REPLICATION", "object=slot s")).containsEntry("user", "boss");
  }

  @Test
  void whileTheLogIsFullOnlyAdministratorsGetInAndNoAuditedActionRuns() throws Exception {
    try (HalcyonClient bob = grpc("bob", PASSWORD)) {
      bob.put("app/2", "before");
      OUTPUT.full = true;
      try {
        assertThatThrownBy(() -> postgres("ann", PASSWORD, "halcyon"))
            .hasMessageContaining("cannot write its audit log");
        postgres("boss", PASSWORD, "halcyon?ApplicationName=repair").close();
        bob.put("app/2", "meanwhile");
        assertThatThrownBy(() -> drain("boss", 1))
            .hasMessageContaining("cannot write its audit log");
        assertThat(metrics()).contains("halcyon_router_audit_failing 1");
        assertThat(cluster.admin().cluster().getState().toString()).doesNotContain("draining");
      } finally {
        OUTPUT.full = false;
      }
    }

    await("user=boss", "did=Admin/DrainNode", "object=node 1", "sqlstate=58030");
    postgres("ann", PASSWORD, "halcyon").close();
    assertThat(metrics())
        .contains("halcyon_router_audit_failing 0", "halcyon_router_audit_lost_total 0");
  }

  private static String metrics() {
    return Pages.get(cluster.routerHttpAddress(), "/metrics").body();
  }
}
