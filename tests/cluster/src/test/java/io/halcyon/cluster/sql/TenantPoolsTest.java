package io.halcyon.cluster.sql;

import static io.halcyon.testkit.Jdbc.firstColumn;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tenants share a router's pools, and keep to their limits on memory and temporary files.
@Tag("slow")
@Timeout(120)
class TenantPoolsTest {
  private static final String SETTINGS =
      "router: {sql: {memory-bytes-max: 32000000, statement-bytes-max: 32000000}}";

  /// About 10 MB.
  private static final String ROWS =
      "SELECT i, repeat(md5(i::text), 30) AS t FROM generate_series(1, 10000) i";

  private static final String SORT =
      "SELECT count(t), max(n) FROM (SELECT t, row_number() OVER (ORDER BY t) n FROM (%s) r) s"
          .formatted(ROWS);

  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.ofShards(1)
          .routerSettings(
              config -> ConfigLoader.of("router", config).file("test", SETTINGS).load().value())
          .startBackgroundWork();

  private final List<Connection> opened = new ArrayList<>();

  @AfterEach
  void disconnect() throws SQLException {
    for (Connection connection : opened) {
      // Closing would release the memory only some time later.
      run(connection, "DISCARD ALL");
      connection.close();
    }
  }

  private Connection connect(String database, String user) throws SQLException {
    opened.add(DriverManager.getConnection(CLUSTER.router().databaseUrl(database, "user=" + user)));
    return opened.getLast();
  }

  private void administer(String... statements) throws SQLException {
    try (Connection admin = CLUSTER.connect()) {
      run(admin, statements);
    }
  }

  /// Creates a database and its owner, both of one name, and connects as that role.
  private Connection tenant(String name) throws SQLException {
    administer("CREATE ROLE " + name + " LOGIN", "CREATE DATABASE " + name + " OWNER " + name);
    return connect(name, name);
  }

  private static void fails(Connection session, String sql, String sqlState, String message)
      throws SQLException {
    assertThatThrownBy(() -> run(session, sql))
        .isInstanceOfSatisfying(
            SQLException.class, error -> assertThat(error.getSQLState()).isEqualTo(sqlState))
        .hasMessageContaining(message);
    assertThat(firstColumn(session, "SELECT 1")).containsExactly("1");
  }

  /// Inserts rows into a temporary table until not even a few more fit.
  private static void fillTemporary(Connection session) throws SQLException {
    run(session, "CREATE TEMP TABLE fill (t text)");
    for (int rows = 1024; rows > 1; ) {
      try {
        run(
            session,
            "INSERT INTO fill SELECT repeat('x', 1000) FROM generate_series(1, " + rows + ")");
      } catch (SQLException full) {
        assertThat(full.getSQLState()).isEqualTo("53200");
        rows /= 2;
      }
    }
  }

  @Test
  void manyRolesOfOneDatabaseLeaveMemoryForTheTemporaryTablesOfAnother() throws SQLException {
    String small = "CREATE TEMP TABLE mine AS " + ROWS + " WHERE i <= 200";
    Connection quiet = tenant("quiet");
    Connection noisy = tenant("noisy");
    fillTemporary(noisy);
    for (int role = 0; role < 6; role++) {
      administer("CREATE ROLE noisy" + role + " LOGIN");
      fillTemporary(connect("noisy", "noisy" + role));
    }

    run(quiet, small);
    administer(small);

    assertThat(firstColumn(noisy, "SELECT count(*) > 11000 FROM fill")).containsExactly("t");
    assertThat(firstColumn(quiet, "SELECT count(*) FROM mine")).containsExactly("200");
    fails(noisy, small, "53200", "temporary tables take too much memory");
  }

  @Test
  void underALimitOnMemoryStatementsSpillAndWhatCannotFails() throws SQLException {
    Connection app = tenant("shop");
    String exceeds = "exceeds halcyon.max_memory (4MB) of database \"shop\"";
    String array = "SELECT cardinality(array_agg(t)) FROM (" + ROWS + ") r";
    administer("ALTER DATABASE shop SET halcyon.max_memory = '4MB'");

    assertThat(Jdbc.rows(app, SORT, " ")).containsExactly("10000 10000");
    run(app, "CREATE TABLE item (i int PRIMARY KEY, t text)", "INSERT INTO item VALUES (0, '')");
    run(
        app,
        "INSERT INTO item " + ROWS,
        "UPDATE item SET t = t || 'x'",
        "CREATE INDEX ON item (t)");
    assertThat(firstColumn(app, "SELECT count(*) FROM item a JOIN item b ON a.t || '' = b.t || ''"))
        .containsExactly("10001");
    fails(app, array, "53200", exceeds);
    fails(app, "SELECT length(repeat(t, 10000) || i) FROM item WHERE i = 1", "53200", exceeds);
    fails(app, "CREATE TEMP TABLE copy AS " + ROWS, "53200", exceeds);
    fails(app, "SELECT pg_notify('c', t) FROM item", "53200", exceeds);

    administer("ALTER DATABASE shop RESET halcyon.max_memory");
    assertThat(firstColumn(app, array)).containsExactly("10000");
  }

  @Test
  void aRoleAtItsLimitInOneDatabaseCanStillWorkInAnotherAndFreeItsMemory() throws SQLException {
    Connection first = tenant("ann");
    administer("CREATE DATABASE ann2 OWNER ann", "ALTER ROLE ann SET halcyon.max_memory = '2MB'");
    Connection second = connect("ann2", "ann");
    String exceeds = "exceeds halcyon.max_memory (2MB) of role \"ann\"";
    String temporary = "CREATE TEMP TABLE mine AS " + ROWS + " WHERE i <= 200";
    fillTemporary(first);

    fails(second, temporary, "53200", exceeds);
    fails(
        second,
        "PREPARE big AS SELECT 1 WHERE 1 IN (0" + ", 1".repeat(5000) + ")",
        "53200",
        exceeds);
    run(
        second,
        "CREATE TABLE t (i int PRIMARY KEY)",
        "INSERT INTO t SELECT generate_series(1, 3000)");
    run(second, "DELETE FROM t WHERE i > 10");
    assertThat(firstColumn(second, "SELECT i FROM t ORDER BY -i LIMIT 1")).containsExactly("10");

    run(first, "DROP TABLE fill");
    run(second, temporary);
  }

  @Test
  void temporaryFilesKeepToTheLimitsOfTheDatabaseAndOfTheSession() throws SQLException {
    Connection app = tenant("disk");
    String exceeds = "temporary file size exceeds temp_file_limit (1MB) of database \"disk\"";
    run(app, "CREATE TABLE item (i int PRIMARY KEY, t text)", "INSERT INTO item VALUES (0, '')");
    administer(
        "ALTER DATABASE disk SET halcyon.max_memory = '4MB'",
        "ALTER DATABASE disk SET temp_file_limit = '1MB'");

    fails(app, SORT, "53400", exceeds);
    fails(app, "INSERT INTO item " + ROWS + " ON CONFLICT DO NOTHING", "53400", exceeds);
    assertThat(firstColumn(app, "SELECT count(*) FROM item")).containsExactly("1");

    administer("ALTER DATABASE disk SET temp_file_limit = '100MB'");
    assertThat(Jdbc.rows(app, SORT, " ")).containsExactly("10000 10000");
    run(app, "SET temp_file_limit = '2MB'");
    fails(app, SORT, "53400", "temporary file size exceeds temp_file_limit (2048kB)");
    run(app, "RESET temp_file_limit");
    assertThat(Jdbc.rows(app, SORT, " ")).containsExactly("10000 10000");
  }

  @Test
  void anAdministratorsWorkInADatabaseDoesNotUseUpItsLimit() throws SQLException {
    Connection app = tenant("visited");
    administer("ALTER DATABASE visited SET halcyon.max_memory = '2MB'");

    run(connect("visited", "halcyon"), "CREATE TEMP TABLE report AS " + ROWS + " WHERE i <= 5000");

    run(app, "CREATE TEMP TABLE mine AS " + ROWS + " WHERE i <= 500");
    assertThat(firstColumn(app, "SELECT count(*) FROM mine")).containsExactly("500");
  }

  @Test
  void sessionsThatAreKilledCutOffOrFailLeaveNothingBehind() throws SQLException {
    Connection owner = tenant("ended");
    administer("ALTER DATABASE ended SET halcyon.max_memory = '16MB'");
    run(owner, "CREATE TABLE item (i int PRIMARY KEY, t text)", "INSERT INTO item VALUES (0, '')");
    List<Connection> sessions = new ArrayList<>();
    for (int session = 0; session < 3; session++) {
      sessions.add(connect("ended", "ended"));
      run(
          sessions.getLast(),
          "CREATE TEMP TABLE mine AS " + ROWS + " WHERE i <= 200",
          "PREPARE big AS SELECT 1 WHERE 1 IN (0" + ", 1".repeat(1000) + ")",
          "BEGIN",
          "INSERT INTO item SELECT i + %d, t FROM (%s) r WHERE i <= 2000 ON CONFLICT DO NOTHING"
              .formatted(session * 10000, ROWS),
          "SELECT pg_notify('c', t) FROM mine",
          "DECLARE held CURSOR FOR " + ROWS + " ORDER BY t",
          "FETCH 1 FROM held");
    }
    ProcessMemory memory = ((DistributedSqlEngine) CLUSTER.router().process().sqlEngine()).memory();
    TenantAccount account =
        memory.accounts().all().stream()
            .max(Comparator.comparingLong(each -> each.spill().bytes()))
            .orElseThrow();
    assertThat(List.of(account.memory().bytes(), account.spill().bytes()))
        .allMatch(bytes -> bytes > 1 << 20);

    String pid = firstColumn(sessions.get(0), "SELECT pg_backend_pid()").getFirst();
    administer("SELECT pg_terminate_backend(" + pid + ")");
    sessions.get(1).abort(Runnable::run);
    Jdbc.failsWith(
        "53200", () -> run(sessions.get(2), "SELECT array_agg(t || t) FROM (" + ROWS + ") r"));
    run(sessions.get(2), "ROLLBACK");
    assertThat(firstColumn(owner, "SELECT count(*) FROM item")).containsExactly("1");
    for (Connection each : opened) {
      each.close();
    }
    opened.clear();

    Eventually.isEqualTo(
        "the tenant's memory and all temporary files",
        () -> List.of(account.memory().bytes(), account.spill().bytes(), memory.space().bytes()),
        List.of(0L, 0L, 0L));
  }

  @Test
  void aScheduledRunKeepsToTheLimitOfItsRole() throws SQLException {
    Connection app = tenant("nightly");
    administer("ALTER ROLE nightly SET halcyon.max_memory = '2MB'");
    run(
        connect("nightly", "halcyon"),
        "CREATE EXTENSION pg_cron",
        "GRANT USAGE ON SCHEMA cron TO nightly");

    run(
        app,
        "SELECT cron.schedule('big', '1 second', $$SELECT array_agg(t) FROM (" + ROWS + ") r$$)");

    assertThat(
            Eventually.matches(
                "the end of a run",
                () ->
                    firstColumn(
                        app,
                        "SELECT return_message FROM cron.job_run_details WHERE end_time IS NOT NULL"),
                messages -> !messages.isEmpty()))
        .allMatch(message -> message.contains("exceeds halcyon.max_memory (2MB)"));
    run(app, "SELECT cron.unschedule('big')");
  }
}
