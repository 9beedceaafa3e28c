package io.halcyon.cluster.sql;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlOptions;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.testing.Eventually;
import java.io.IOException;
import java.io.Writer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;

/// Limits on a cluster with two routers. Each test has a plain role and its database, of one name.
@Tag("slow")
class TenantLimitsTest {
  private static final String FOREVER = "SELECT pg_sleep(600)";

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).withGrpc().startBackgroundWork();

  private static TestRouter second;
  private static int tenants;

  private final String name = "tenant" + ++tenants;
  private Connection admin;
  private Connection here;
  private Connection there;

  @BeforeAll
  static void start() throws IOException {
    second = CLUSTER.addRouter();
  }

  @BeforeEach
  void createTenant() throws SQLException {
    try (Connection first = CLUSTER.connect()) {
      run(first, "CREATE USER " + name, "CREATE DATABASE %s OWNER %s".formatted(name, name));
    }
    admin = DriverManager.getConnection(CLUSTER.router().databaseUrl(name));
    here = connect(CLUSTER.router());
    there = connect(second);
  }

  @AfterEach
  void disconnect() throws SQLException {
    admin.close();
    here.close();
    there.close();
  }

  private Connection connect(TestRouter router, String... options) throws SQLException {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("user=" + name);
    return DriverManager.getConnection(router.databaseUrl(name, all.toArray(String[]::new)));
  }

  private void limit(String parameter, String value) throws SQLException {
    run(admin, "ALTER DATABASE %s SET halcyon.%s = '%s'".formatted(name, parameter, value));
  }

  private void isTooLong(ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(
            "canceling statement due to halcyon.max_statement_time (300ms) of database \"%s\"",
            name);
  }

  /// Returns false if a limit refuses the statement.
  private static boolean passes(Connection connection, String sql) throws SQLException {
    try {
      run(connection, sql);
      return true;
    } catch (SQLException e) {
      if (!e.getSQLState().equals("53400")) {
        throw e;
      }
      return false;
    }
  }

  private static String insert(String table, int first, int last) {
    return "INSERT INTO %s SELECT i, repeat(md5(i::text), 31) FROM generate_series(%d, %d) i"
        .formatted(table, first, last);
  }

  private long used() throws SQLException {
    return Long.parseLong(
        rows(here, "SELECT used FROM halcyon_limits WHERE used IS NOT NULL").getFirst());
  }

  @Test
  void theLongestStatementReachesOpenSessionsAndEndsEveryKindOfStatement() throws Exception {
    run(
        here,
        "CREATE TABLE t (id int)",
        "CREATE PROCEDURE spin() LANGUAGE plpgsql"
            + " AS 'BEGIN LOOP PERFORM pg_sleep(0.01); COMMIT; END LOOP; END'",
        "CREATE FUNCTION patient() RETURNS void SET statement_timeout = 0 LANGUAGE sql AS '%s'"
            .formatted(FOREVER));
    run(there, "SET statement_timeout = '1h'", "TABLE t");
    limit("max_statement_time", "300ms");

    isTooLong(() -> run(there, FOREVER));
    for (String sql :
        List.of(
            FOREVER,
            "SELECT patient()",
            "CALL spin()",
            "DO 'BEGIN LOOP END LOOP; END'",
            "DO 'BEGIN LOOP BEGIN PERFORM pg_sleep(1);"
                + " EXCEPTION WHEN query_canceled OR OTHERS THEN NULL; END; END LOOP; END'",
            "INSERT INTO t SELECT 1 UNION ALL SELECT 2 FROM pg_sleep(600)",
            "DECLARE held CURSOR WITH HOLD FOR " + FOREVER)) {
      isTooLong(() -> run(here, sql));
    }
    isTooLong(() ->
        here.unwrap(PGConnection.class)
            .getCopyAPI()
            .copyOut("COPY (%s) TO STDOUT".formatted(FOREVER), Writer.nullWriter()));
    try (Connection simple = connect(second, "preferQueryMode=simple")) {
      isTooLong(() -> run(simple, "BEGIN; DECLARE c CURSOR FOR %s; FETCH c".formatted(FOREVER)));
    }
    there.setAutoCommit(false);
    try (Statement portal = there.createStatement()) {
      portal.setFetchSize(100);
      isTooLong(() -> {
        ResultSet result =
            portal.executeQuery(
                "SELECT pg_sleep(CASE WHEN i > 5000 THEN 600 END) FROM generate_series(1, 9999) i");
        while (result.next()) {
          // A later page of the portal sleeps.
        }
      });
    }
    there.rollback();
    isTooLong(() -> CLUSTER.sql().with(new SqlOptions(name, name, Map.of())).query(FOREVER));
    run(admin, "SELECT pg_sleep(0.4)");

    limit("max_statement_time", "-1");
    run(there, "SELECT pg_sleep(0.4)");
    assertThat(rows(here, "TABLE t")).isEmpty();
  }

  @Test
  void scheduledRunsAreTimedAndCanDeleteAboveTheStorageLimit() throws SQLException {
    run(admin, "CREATE EXTENSION pg_cron", "GRANT USAGE ON SCHEMA cron TO " + name);
    run(here, "CREATE TABLE t (id int PRIMARY KEY, v text)", insert("t", 1, 200));
    limit("max_statement_time", "300ms");
    String delete =
        "DELETE FROM t WHERE id > 100 AND current_setting('halcyon.max_stored_bytes') = '10kB'";
    for (String command : List.of(FOREVER, delete)) {
      run(
          admin,
          "SELECT cron.schedule_in_database(md5($$%s$$), '1 seconds', $$%s$$, '%s', '%s')"
              .formatted(command, command, name, name));
    }
    limit("max_stored_bytes", "10kB");
    Eventually.holds(
        "a run is too long",
        () ->
            !rows(
                    admin,
                    "SELECT 1 FROM cron.job_run_details WHERE return_message ~ 'max_statement'")
                .isEmpty());
    Eventually.isEqualTo("the rows", () -> rows(admin, "SELECT count(*) FROM t"), List.of("100"));
    run(admin, "DROP EXTENSION pg_cron");
  }

  @Test
  void concurrentDdlCreatesExactlyTheAllowedObjects() throws Exception {
    limit("max_objects", "10");
    List<Future<Integer>> sessions = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 6; i++) {
        TestRouter router = i % 2 == 0 ? CLUSTER.router() : second;
        String prefix = "t" + i + "_";
        sessions.add(
            threads.submit(() -> {
              int created = 0;
              try (Connection own = connect(router)) {
                while (created < 20 && passes(own, "CREATE TABLE " + prefix + created + " ()")) {
                  created++;
                }
              }
              return created;
            }));
      }
    }
    int created = 0;
    for (Future<Integer> session : sessions) {
      created += session.get();
    }
    assertThat(created).isEqualTo(10);
    assertThat(used()).isEqualTo(10);
  }

  @Test
  void concurrentSessionsStopNearTheStorageLimit() throws Exception {
    run(here, "CREATE TABLE t (id int, v text)");
    limit("max_stored_bytes", "2MB");
    List<Future<?>> sessions = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 8; i++) {
        TestRouter router = i % 2 == 0 ? CLUSTER.router() : second;
        sessions.add(
            threads.submit(() -> {
              try (Connection own = connect(router)) {
                int done = 0;
                while (done < 200 && passes(own, insert("t", 1, 40))) {
                  done++;
                }
                return done;
              }
            }));
      }
    }
    for (Future<?> session : sessions) {
      var _ = session.get();
    }
    // Each router may use the room once, and a measurement misses commits in progress.
    assertThat(Integer.parseInt(rows(here, "SELECT count(*) FROM t").getFirst()))
        .isBetween(1_500, 2 * 2_100 + 8 * 40);
  }
}
