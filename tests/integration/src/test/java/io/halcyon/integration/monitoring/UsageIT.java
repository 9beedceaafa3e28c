package io.halcyon.integration.monitoring;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.Write;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.LogLines;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tenants that work through two routers, as views, metrics, logs and `doctor` show them. Each test
/// has a database and a role of the same name.
@Timeout(300)
class UsageIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static EmbeddedCluster cluster;
  private static Router far;
  private static Connection admin;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(1)
            .shards(2)
            .routerSettings(config -> config.withConsole(new ConsoleConfig(0, Duration.ofNanos(1))))
            .readyWithin(PATIENCE)
            .start();
    far =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(List.of(cluster.node(1).config().rpcListen()))
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    Eventually.holds("the second router is ready", PATIENCE, far::ready);
    admin = Jdbc.connect(cluster.routerPostgresAddress(), "user=halcyon");
  }

  @AfterAll
  static void stop() throws SQLException {
    admin.close();
    far.close();
    cluster.close();
  }

  /// Creates a tenant, and returns its client at the first router.
  private static SqlClient tenant(String name) throws SQLException {
    run(admin, "create user " + name, "create database %1$s owner %1$s".formatted(name));
    return cluster.client().sql().with(new SqlOptions(name, name, Map.of()));
  }

  private static Connection connectFar(String database, String user) throws SQLException {
    return Jdbc.connectToDatabase(far.postgresAddress(), database, "user=" + user);
  }

  /// A router that stalls is left out of an answer.
  private static void awaitRows(Connection connection, String sql, String... wanted)
      throws SQLException {
    Eventually.isEqualTo(sql, () -> rows(connection, sql), List.of(wanted));
  }

  private static String usage(String role, String columns) {
    return "select %s from halcyon_stat_usage where usename = '%s'".formatted(columns, role);
  }

  private static String doctor() {
    return Run.halcyon(List.of("doctor", "--router=" + cluster.routerAddress())).out();
  }

  private static void cancel(String role) throws SQLException {
    run(
        admin,
        "select pg_cancel_backend(pid) from pg_stat_activity where usename = '%s'".formatted(role));
  }

  @Test
  void statementsAndRowsOfBothProtocolsAndRoutersAreSummedUntilAReset() throws Exception {
    SqlClient near = tenant("shop");
    String counts = usage("shop", "datname, statements, failed, rows_read, rows_written");
    try (Connection shop = connectFar("shop", "shop");
        Connection superuser = connectFar("shop", "halcyon")) {
      run(shop, "create table items (id int primary key, a int)", "select 1");
      run(superuser, "select pg_stat_reset()");
      awaitRows(admin, counts, "shop|0|0|0|0");

      run(shop, "insert into items select i, i from generate_series(1, 100) i");
      near.batch("insert into items values ($1, 0)", List.of(List.of(101), List.of(102)));
      near.query("select sum(a) from items");
      run(
          shop,
          "select a from items where id = 1",
          "begin; insert into items values (0); rollback");
      // The client sends a batch between a BEGIN and a COMMIT.
      awaitRows(admin, counts, "shop|10|0|103|103");

      for (String wrong : List.of("select 1 / (random() * 0)::int", "selec", "table missing")) {
        assertThatThrownBy(() -> run(shop, wrong)).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> near.query(wrong)).isInstanceOf(RuntimeException.class);
      }
      run(shop, "create table copied as table items");
      awaitRows(admin, counts, "shop|17|6|205|205");
      for (String view : List.of("database_usage where datname", "role_usage where usename")) {
        awaitRows(
            admin,
            "select failed, total_time > 0, stored_bytes > 0 from halcyon_stat_%s = 'shop'"
                .formatted(view),
            "6|t|t");
      }
    }
    Eventually.holds(
        "the metrics have the first router's part",
        PATIENCE,
        () -> {
          PrometheusText metrics = PrometheusText.of(cluster.routerHttpAddress());
          String ids = rows(admin, usage("shop", "datid || '/' || usesysid")).getFirst();
          String labels = "{database=\"shop\",role=\"shop\",tenant=\"%s\"}".formatted(ids);
          return metrics.sum("halcyon_router_tenant_stored_bytes") > 0
              && metrics.series().getOrDefault("halcyon_router_tenant_failures_total" + labels, 0.0)
                  == 3;
        });
  }

  @Test
  void aRoleSeesItsOwnRowsAndAnOwnerThoseOfItsDatabase() throws SQLException {
    tenant("blog").query("select 1");
    run(admin, "create user guest", "create user watcher in role pg_read_all_stats");
    String seen = "select usename from halcyon_stat_usage where usename ~ 'blog|guest' order by 1";
    try (Connection owner = connectFar("halcyon", "blog");
        Connection guest = connectFar("blog", "guest");
        Connection watcher = connectFar("halcyon", "watcher")) {
      awaitRows(guest, "select datname, usename from halcyon_stat_usage", "blog|guest");
      awaitRows(guest, "select usename from halcyon_stat_role_usage", "guest");
      awaitRows(guest, "select datname from halcyon_stat_database_usage");
      awaitRows(
          owner, "select usename from halcyon_stat_usage order by 1", "blog", "blog", "guest");
      awaitRows(owner, "select datname from halcyon_stat_database_usage", "blog");
      awaitRows(watcher, seen, "blog", "blog", "guest");
      Jdbc.failsWith("42501", () -> run(guest, "select pg_stat_reset()"));
    }
    run(admin, "drop user guest", "drop database blog with (force)");
    awaitRows(admin, seen, "blog");
  }

  @Test
  void memoryAndTemporaryFilesAreShownWhileTheyAreHeld() throws SQLException {
    var _ = tenant("sorter");
    run(admin, "alter role sorter set halcyon.max_memory = '4MB'");
    try (Connection sorter = connectFar("sorter", "sorter")) {
      run(
          sorter,
          "begin",
          "declare c cursor for select md5(i::text) from generate_series(1, 100000) i order by 1",
          "fetch c");
      awaitRows(admin, usage("sorter", "memory_bytes > 0, temp_bytes > 1e6"), "t|t");
      run(sorter, "commit");
    }
    awaitRows(admin, usage("sorter", "memory_bytes, temp_bytes, spilled_bytes > 1e6"), "0|0|t");
  }

  @Test
  void keyValueCallsCountWithoutADatabase() throws SQLException {
    HalcyonClient client = cluster.client();
    client.put("k0", "v");
    run(admin, "select pg_stat_reset()");
    client.batch(List.of(Write.put("k1", "v"), Write.put("k2", "v")));
    assertThat(client.get("k1")).isPresent();
    assertThat(client.scan(Scan.prefix("k"))).hasSize(3);
    client.transact(txn -> {
      assertThat(txn.get("k2")).isPresent();
      txn.put("k3", "v");
      return true;
    });
    client.deleteRange(KeyRange.prefix("k"));

    awaitRows(
        admin,
        "select datname is null, statements >= 7, total_time > 0, rows_read, rows_written"
            + " from halcyon_stat_usage where datid = 0",
        "t|t|t|5|7");
  }

  @Test
  void aScheduledRunCountsForItsRole() throws SQLException {
    SqlClient nightly = tenant("nightly");
    SqlClient superuser = cluster.client().sql().with(SqlOptions.DEFAULT.in("nightly"));
    superuser.update("create extension pg_cron; grant usage on schema cron to nightly");
    nightly.update("create table runs (n int)");
    nightly.query(
        "select cron.schedule('fill', '1 seconds', 'insert into runs select generate_series(1, 500)')");
    try {
      Eventually.isEqualTo(
          "its rows", () -> rows(admin, usage("nightly", "rows_written >= 500")), List.of("t"));
    } finally {
      nightly.query("select cron.unschedule('fill')");
    }
  }

  @Test
  void runningStatementsShowAsLoadAndDoctorNamesTheirTenant() throws Exception {
    SqlClient noisy = tenant("noisy").withoutDeadline();
    tenant("quiet").query("select 1");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection holder = connectFar("noisy", "halcyon")) {
      try {
        run(holder, "select pg_advisory_lock(1)");
        for (int i = 0; i < 24; i++) {
          var _ = threads.submit(() -> noisy.query("select pg_advisory_xact_lock(1)"));
        }
        Eventually.holds(
            "they are running",
            PATIENCE,
            () -> rows(admin, usage("noisy", "running, load > 6")).equals(List.of("24|t")));
        Eventually.holds(
            "doctor names the tenant",
            PATIENCE,
            () -> doctor().contains("role noisy in database noisy: causes"));
      } finally {
        cancel("noisy");
      }
      awaitRows(admin, usage("noisy", "statements, failed, running"), "24|24|0");
    }
  }

  @Test
  void doctorAndAMetricShowATenantAtItsLimits() throws Exception {
    tenant("tight")
        .update("create table t as select i, md5(i::text) from generate_series(1, 2000) i");
    run(
        admin,
        "alter database tight set halcyon.max_stored_bytes = '8kB'",
        "alter role tight set halcyon.max_objects = 1",
        "alter role tight set halcyon.max_memory = '1GB'");

    assertThat(
            Eventually.matches(
                "doctor", PATIENCE, UsageIT::doctor, out -> out.contains("database tight")))
        .containsPattern("database tight: uses \\d{3,}% of its halcyon.max_stored_bytes \\(8kB\\)")
        .containsPattern("role tight: uses \\d00% of its halcyon.max_objects")
        .doesNotContain("max_memory");
    Eventually.holds(
        "the metric",
        () ->
            PrometheusText.of(cluster.routerHttpAddress())
                    .value("halcyon_router_tenant_stored_limit_ratio")
                > 1);
  }

  @Test
  void tagsAndTheApplicationReachActivityAndTheSlowLog() throws Exception {
    SqlClient near = tenant("shared");
    run(admin, "create user outsider");
    String activity =
        "select application_name, query_tags ->> 'tenant' from pg_stat_activity"
            + " where usename = 'shared'";
    try (LogLines log = new LogLines(StatementLog.class.getName());
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection outsider = connectFar("halcyon", "outsider");
        Connection holder = connectFar("shared", "halcyon");
        Connection shared =
            Jdbc.connectToDatabase(
                cluster.routerPostgresAddress(),
                "shared",
                "user=shared",
                "preferQueryMode=extendedForPrepared");
        Statement simple = shared.createStatement();
        PreparedStatement prepared =
            shared.prepareStatement("select ?::int" + " ".repeat(2_000) + "/*tenant='b%0Ac'*/")) {
      run(holder, "select pg_advisory_lock(1)");
      var waiting =
          threads.submit(() ->
              simple.execute(
                  "set application_name = 'web'; select pg_advisory_lock(1) /*tenant='a'*/"));
      awaitRows(admin, activity, "web|a");
      awaitRows(outsider, activity + " and query_tags is not null");
      cancel("shared");
      assertThatThrownBy(waiting::get).hasMessageContaining("cancel");

      run(shared, "set application_name = 'api'");
      shared.setAutoCommit(false);
      for (int i = 0; i < 8; i++) {
        prepared.setInt(1, i);
        try (ResultSet _ = prepared.executeQuery()) {
          awaitRows(admin, activity, "api|b?c");
        }
      }
      shared.commit();
      shared.setAutoCommit(true);
      run(shared, "select 2 /*tenant='unclosed*/");
      awaitRows(admin, activity + " and query_tags is null and query ~ 'select'", "api|null");

      for (String name : List.of("d", "ef")) {
        String sql = "select current_query(), $1::int /*tenant='%s'*/".formatted(name);
        SqlClient batch =
            near.with(new SqlOptions("shared", "shared", Map.of("application_name", "batch")));
        assertThat(batch.query(sql, 1).getFirst().getString(0)).isEqualTo(sql);
      }

      assertThat(log.with("database", "shared"))
          .extracting(
              line -> line.get("application") + " " + line.get("tags") + " " + line.get("sql"))
          .contains(
              "web tenant='a' set application_name = ?; select pg_advisory_lock(?)",
              "api tenant='b%3Fc' COMMIT",
              "api  select ?",
              "batch tenant='ef' select current_query(), $1::int");
      awaitRows(
          admin, "select calls from pg_stat_statements where query ~ '^select current_q'", "2");
    }
  }
}
