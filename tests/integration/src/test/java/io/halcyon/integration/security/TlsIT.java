package io.halcyon.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster whose every connection is protected.
@Tag("smoke")
class TlsIT {
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(3).shards(1).tls().start();
    SqlClient sql = cluster.client().sql();
    sql.update("CREATE USER alice PASSWORD 'pässword'");
    sql.update("CREATE USER bob PASSWORD 'secret'");
    sql.update("CREATE ROLE readers");
    sql.update("GRANT halcyon_kv TO alice");
    sql.update("CREATE TABLE orders (id int PRIMARY KEY)");
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static Path file(String name) {
    return cluster.directory().resolve("certificates").resolve(name);
  }

  private static String url(String options) {
    return "jdbc:postgresql://" + cluster.routerPostgresAddress() + "/halcyon?" + options;
  }

  private static HalcyonClient as(String user, String password) throws IOException {
    Tls tls = Tls.client(PemFiles.trusting(file("ca.crt")), new Login(user, password));
    return HalcyonClient.builder()
        .addresses(cluster.routerAddress())
        .timeout(Duration.ofMinutes(2))
        .tls(tls)
        .build();
  }

  @Test
  void usersWithTheirPasswordsDoWhatTheyMay() throws IOException {
    cluster.client().put("greeting", "hello");
    try (HalcyonClient alice = as("alice", "pässword")) {
      assertThat(alice.get("greeting").map(Entry::text)).contains("hello");
      assertThat(alice.sql().query("SELECT current_user").getFirst().getString(0))
          .isEqualTo("alice");
    }
    try (HalcyonClient bob = as("bob", "secret")) {
      assertThatThrownBy(() -> bob.get("greeting"))
          .isInstanceOf(HalcyonException.class)
          .hasMessageContaining("permission denied");
      assertThatThrownBy(() -> bob.sql().query("SELECT * FROM orders"))
          .hasMessageContaining("permission denied for table orders");
    }
  }

  @Test
  void feedsAreForThoseWhoMayRead() throws IOException {
    SqlClient sql = cluster.client().sql();
    sql.update("CREATE TABLE parcels (id int PRIMARY KEY)");
    try (HalcyonClient bob = as("bob", "secret")) {
      assertThatThrownBy(() -> bob.feed(FeedSpec.keys("")).next())
          .hasMessageContaining("permission denied for keys");
      assertThatThrownBy(() -> bob.feed(FeedSpec.tables("parcels")).next())
          .hasMessageContaining("permission denied for table parcels");
      sql.update("GRANT SELECT (id) ON parcels TO bob");
      assertThatThrownBy(() -> bob.feed(FeedSpec.tables("parcels")).next())
          .hasMessageContaining("permission denied for table parcels");
      sql.update("GRANT SELECT ON parcels TO bob");
      try (Feed feed = bob.feed(FeedSpec.tables("parcels"))) {
        assertThat(feed.next()).isPresent();
        sql.update("CREATE TABLE sealed (id int); GRANT SELECT ON sealed TO bob");
        sql.update("ALTER TABLE sealed ENABLE ROW LEVEL SECURITY");
        assertThatThrownBy(() -> bob.feed(FeedSpec.tables("sealed")).next())
            .hasMessageContaining("BYPASSRLS");
        sql.update("REVOKE SELECT ON parcels FROM bob");
        assertThatThrownBy(
                () -> {
                  while (true) {
                    feed.next().orElseThrow();
                  }
                })
            .hasMessageContaining("permission denied for table parcels");
      }
    }
  }

  @Test
  void whoProvesNothingIsRefusedAtOnce() throws IOException {
    try (HalcyonClient wrong = as("alice", "guess")) {
      assertThatThrownBy(() -> wrong.get("greeting"))
          .hasMessageContaining("password authentication failed");
    }
    Tls nobody = Tls.client(PemFiles.trusting(file("ca.crt")));
    try (HalcyonClient stranger =
        HalcyonClient.builder().addresses(cluster.routerAddress()).tls(nobody).build()) {
      assertThatThrownBy(() -> stranger.get("greeting"))
          .hasMessageContaining("authentication required");
    }
  }

  @Test
  void aChangedPasswordIsRefusedByNameAndNeedsNoNewClient() throws IOException {
    SqlClient admin = cluster.client().sql();
    admin.update("CREATE USER erin PASSWORD 'first'; GRANT halcyon_kv TO erin");
    AtomicReference<String> password = new AtomicReference<>("first");
    Tls tls =
        Tls.client(PemFiles.trusting(file("ca.crt")), () -> new Login("erin", password.get()));
    try (HalcyonClient erin =
        HalcyonClient.builder().addresses(cluster.routerAddress()).tls(tls).build()) {
      Runnable write =
          () ->
              erin.transact(txn -> {
                txn.put("erin", "1");
                return 0;
              });
      write.run();
      password.set("second");
      assertThatThrownBy(write::run)
          .isInstanceOfSatisfying(
              HalcyonException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Invalid.class))
          .hasMessageContaining("login refused: password authentication failed");
      admin.update("ALTER ROLE erin PASSWORD 'second'");
      write.run();
      assertThat(erin.sql().query("SELECT current_user").getFirst().getString(0)).isEqualTo("erin");
    }
  }

  @Test
  void aLoginSupplierThatThrowsIsNamed() throws IOException {
    Tls tls =
        Tls.client(
            PemFiles.trusting(file("ca.crt")),
            () -> {
              throw new IllegalStateException("the vault is sealed");
            });
    try (HalcyonClient client =
        HalcyonClient.builder().addresses(cluster.routerAddress()).tls(tls).build()) {
      assertThatThrownBy(() -> client.put("a", "1")).hasMessageContaining("the vault is sealed");
      assertThatThrownBy(() -> client.sql().query("SELECT 1"))
          .hasMessageContaining("the vault is sealed");
    }
  }

  @Test
  void idleSessionsDoNotLockAClientOutOfItsConnectionLimit() throws IOException {
    cluster.client().sql().update("CREATE USER frank PASSWORD 'f' CONNECTION LIMIT 2");
    try (HalcyonClient frank = as("frank", "f")) {
      IntStream.range(0, 40)
          .parallel()
          .forEach(tenant -> {
            SqlClient sql = frank.sql().with(SqlOptions.DEFAULT.with("app.tenant", "t" + tenant));
            assertThat(sql.query("SHOW app.tenant").getFirst().getString(0))
                .isEqualTo("t" + tenant);
          });
    }
  }

  @Test
  void aClientInTheClearIsNotServed() {
    try (HalcyonClient plain =
        HalcyonClient.builder()
            .addresses(cluster.routerAddress())
            .timeout(Duration.ofMillis(500))
            .build()) {
      assertThatThrownBy(() -> plain.get("greeting")).isInstanceOf(HalcyonException.class);
    }
  }

  private static String verified(String user, String password) {
    return url(
        "user=%s&password=%s&sslmode=verify-full&sslrootcert=%s"
            .formatted(user, password, file("ca.crt")));
  }

  @Test
  void postgresqlsDriverVerifiesTheRouterAndProvesThePassword() throws SQLException {
    String verified = verified("alice", "p%C3%A4ssword");
    try (Connection connection = DriverManager.getConnection(verified);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select 40 + 2")) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.getInt(1)).isEqualTo(42);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"channelBinding=require", "channelBinding=disable", "sslNegotiation=direct"})
  void theDriverChoosesChannelBindingAndHowTlsBegins(String option) throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(verified("bob", "secret") + "&" + option)) {
      assertThat(connection.isValid(0)).isTrue();
    }
    assertThatThrownBy(() -> DriverManager.getConnection(verified("bob", "guess") + "&" + option))
        .hasFieldOrPropertyWithValue("SQLState", "28P01");
  }

  @Test
  void wrongPasswordsAndUnknownUsersLookTheSame() {
    for (String user : List.of("alice", "nobody")) {
      assertThatThrownBy(() -> DriverManager.getConnection(verified(user, "guess")))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28P01"))
          .hasMessageContaining("password authentication failed for user \"" + user + "\"");
    }
  }

  @Test
  void aUserHasAsManyConnectionsAsHeMay() throws SQLException {
    cluster.client().sql().update("CREATE USER carol PASSWORD 'c' CONNECTION LIMIT 1");
    try (Connection _ = DriverManager.getConnection(verified("carol", "c"))) {
      assertThatThrownBy(() -> DriverManager.getConnection(verified("carol", "c")))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53300"));
    }
  }

  @Test
  void aUserRunsAsManyStatementsAsHeMay() throws SQLException {
    cluster.client().sql().update("CREATE USER dave PASSWORD 'd' REQUEST LIMIT 1");
    try (Connection connection = DriverManager.getConnection(verified("dave", "d"));
        Statement statement = connection.createStatement()) {
      assertThatThrownBy(
              () -> {
                while (true) {
                  statement.execute("SELECT 1");
                }
              })
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53400"))
          .hasMessageContaining(
              "too many requests for role \"dave\": its limit is 1 a second; retry after");
    }
  }

  @Test
  void postgresqlsClientsInTheClearAreToldWhatToDo() {
    assertThatThrownBy(() -> DriverManager.getConnection(url("user=alice&sslmode=disable")))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28000"))
        .hasMessageContaining("sslmode=require");
  }

  /// CVE-2021-23214: what stood in the clear must not count as said over TLS.
  @Test
  void whatComesBeforeTheHandshakeIsRefused() throws IOException {
    String[] address = cluster.routerPostgresAddress().split(":");
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(address[1]))) {
      byte[] request = {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x2f, 0, 0, 0, 9, 0, 3, 0, 0, 0};
      socket.getOutputStream().write(request);
      byte[] answer = socket.getInputStream().readAllBytes();

      assertThat(new String(answer, StandardCharsets.UTF_8))
          .startsWith("E")
          .contains("received unencrypted data after SSL request");
    }
  }
}
