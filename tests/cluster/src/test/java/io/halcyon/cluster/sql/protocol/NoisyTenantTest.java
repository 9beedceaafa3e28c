package io.halcyon.cluster.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.pgwire.PostgresConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.SqlCaller;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What other tenants and an administrator can still do beside a tenant that takes all it gets.
@Timeout(300)
@Tag("slow")
class NoisyTenantTest {
  private static final int SESSIONS_MAX = 20;

  /// The limit less the reserve.
  private static final int LONE_SHARE = 18;

  private static final String ENDLESS =
      "SELECT count(md5(g::text)) FROM generate_series(1, 1000000000000) g";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private static TestRouter small;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    try (Connection admin = CLUSTER.connect()) {
      Jdbc.run(
          admin,
          "CREATE USER noisy",
          "CREATE USER quiet",
          "CREATE DATABASE noisy OWNER noisy",
          "CREATE DATABASE quiet OWNER quiet");
    }
    small = CLUSTER.addRouter(NoisyTenantTest::withFewSessions);
  }

  private static RouterConfig withFewSessions(RouterConfig usual) {
    PostgresConfig postgres = PostgresConfig.DEFAULT;
    SqlConfig sql = SqlConfig.DEFAULT;
    return usual
        .withPostgres(
            new PostgresConfig(
                true,
                SESSIONS_MAX,
                postgres.messageBytesMax(),
                postgres.notificationBytesMax(),
                Duration.ofMinutes(5),
                postgres.keepAlive()))
        .withSql(
            new SqlConfig(
                SESSIONS_MAX,
                sql.statementBytesMax(),
                sql.memoryBytesMax(),
                null,
                sql.spillBytesMax(),
                sql.catalogLease(),
                sql.jobLease(),
                sql.statistics(),
                sql.defaultIsolation(),
                sql.spread(),
                sql.replication()));
  }

  @AfterEach
  void endSessions() throws Exception {
    try (Connection admin = CLUSTER.connect()) {
      String others = " FROM pg_stat_activity WHERE pid <> pg_backend_pid()";
      Eventually.holds(
          "all sessions have ended",
          () -> Jdbc.rows(admin, "SELECT pg_terminate_backend(pid)" + others).isEmpty());
    }
    for (AutoCloseable each : open) {
      each.close();
    }
    threads.close();
  }

  /// Connects a user to the database of the same name.
  private Connection connect(TestRouter router, String user) throws SQLException {
    Connection connection = DriverManager.getConnection(router.databaseUrl(user, "user=" + user));
    open.add(connection);
    return connection;
  }

  private Future<?> start(Connection connection, String... statements) {
    return threads.submit(() -> {
      Jdbc.run(connection, statements);
      return null;
    });
  }

  @Test
  void aTenantCannotTakeEveryConnectionNorStalledLoginsKeepOthersOut() throws Exception {
    TestRouter router = small;
    for (int i = 0; i < LONE_SHARE; i++) {
      var _ = connect(router, "noisy");
    }
    Jdbc.failsWith("53300", () -> connect(router, "noisy"));
    // These never log in.
    for (int i = 0; i < 200; i++) {
      open.add(router.socket());
    }

    assertThat(Jdbc.rows(connect(router, "quiet"), "SELECT 1")).containsExactly("1");
    Connection admin = connect(router, "halcyon");

    Jdbc.run(admin, "ALTER DATABASE noisy SET halcyon.weight = 10");
    assertThat(
            Jdbc.rows(
                admin,
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'noisy'"))
        .hasSize(LONE_SHARE);
  }

  private static SqlExecuteRequest.Builder as(String user, String sql) {
    return SqlCaller.request(sql).setUser(user).setDatabase(user);
  }

  @Test
  void aTenantCannotTakeEveryGrpcSession() throws Exception {
    SqlCaller caller = new SqlCaller(small.process().grpcAddress(), null);
    open.add(caller);
    // A session on the small router would take one of the slots that the calls are to fill.
    Connection observer = connect(CLUSTER.router(), "halcyon");
    Jdbc.run(connect(CLUSTER.router(), "noisy"), "SELECT pg_advisory_lock(1)");
    for (int i = 0; i < LONE_SHARE; i++) {
      var _ =
          SqlGrpc.newFutureStub(caller.channel())
              .execute(as("noisy", "SELECT pg_advisory_lock(1)").build());
    }
    String noisy = " FROM pg_stat_activity WHERE usename = 'noisy' AND state = 'active'";

    Eventually.isEqualTo(
        "the waiting calls",
        () -> Jdbc.rows(observer, "SELECT count(*)" + noisy),
        List.of("" + LONE_SHARE));
    caller.fails("53300", as("noisy", "SELECT 1"));

    HalcyonClient client = HalcyonClient.connect(small.process().grpcAddress());
    open.add(client);
    try (SqlSession quiet = client.sql().with(new SqlOptions("quiet", "quiet", Map.of())).open();
        SqlSession admin = client.sql().open()) {
      assertThat(quiet.query("SELECT 1")).hasSize(1);
      assertThat(caller.value("SELECT count(*)" + noisy)).isEqualTo("" + LONE_SHARE);
      admin.update("ALTER ROLE noisy SET halcyon.weight = 10");
      assertThat(admin.query("SELECT pg_cancel_backend(pid)" + noisy)).hasSize(LONE_SHARE);
    }
  }

  @Test
  void statementsThatWaitForTheCpuAreShownAndCanBeCancelledOrTimeOut() throws Exception {
    TestRouter router = CLUSTER.router();
    List<Future<?>> endless = new ArrayList<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 4; i++) {
      endless.add(start(connect(router, "noisy"), ENDLESS));
    }
    Connection admin = connect(router, "halcyon");
    String noisy = " FROM pg_stat_activity WHERE usename = 'noisy' AND state = 'active'";
    Eventually.isEqualTo(
        "the running statements",
        () -> Jdbc.rows(admin, "SELECT count(*), bool_or(wait_event = 'FairQueue')" + noisy, " "),
        List.of(endless.size() + " t"));

    assertThat(Jdbc.rows(connect(router, "quiet"), ENDLESS.replace("1000000000000", "50000")))
        .containsExactly("50000");
    Jdbc.failsWith(
        "57014", () -> Jdbc.run(connect(router, "noisy"), "SET statement_timeout = 200", ENDLESS));
    assertThat(Jdbc.rows(admin, "SELECT pg_cancel_backend(pid)" + noisy)).hasSize(endless.size());

    for (Future<?> statement : endless) {
      assertThatThrownBy(statement::get).hasMessageContaining("canceling statement");
    }
  }

  @Test
  void bulkWritersThatWaitForEachOtherOnTwoRoutersAllFinish() throws Exception {
    Connection owner = connect(CLUSTER.router(), "noisy");
    Connection quiet = connect(small, "quiet");
    Jdbc.run(
        owner,
        "CREATE TABLE big (id int PRIMARY KEY, n int)",
        "INSERT INTO big SELECT g, 0 FROM generate_series(1, 1500) g");
    Jdbc.run(
        quiet, "CREATE TABLE small (id int PRIMARY KEY, n int)", "INSERT INTO small SELECT 1, 0");
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      TestRouter router = i % 2 == 0 ? small : CLUSTER.router();
      writers.add(
          start(
              connect(router, "noisy"),
              "BEGIN ISOLATION LEVEL READ COMMITTED",
              "UPDATE big SET n = n + 1",
              "SELECT sum(n) FROM big",
              "COMMIT"));
    }

    int updates = 0;
    for (; !writers.stream().allMatch(Future::isDone); updates++) {
      Jdbc.run(quiet, "UPDATE small SET n = n + 1 WHERE id = 1");
    }

    for (Future<?> writer : writers) {
      writer.get();
    }
    assertThat(Jdbc.rows(owner, "SELECT min(n), max(n) FROM big", " ")).containsExactly("6 6");
    assertThat(Jdbc.rows(quiet, "SELECT n FROM small")).containsExactly("" + updates);
  }
}
