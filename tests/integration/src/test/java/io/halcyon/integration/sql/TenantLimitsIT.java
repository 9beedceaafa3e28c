package io.halcyon.integration.sql;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The limits that need restarts of nodes or replication slots. Each test has a plain role and its
/// database, of one name.
class TenantLimitsIT {
  private static EmbeddedCluster cluster;
  private static Router second;
  private static int tenants;

  private final String name = "tenant" + ++tenants;
  private Connection admin;
  private Connection here;
  private Connection there;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(3).shards(3).start();
    List<String> contacts =
        cluster.ports().nodes().stream().map(node -> "127.0.0.1:" + node.rpc()).toList();
    second =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(contacts)
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    Eventually.holds("the router is ready", second::ready);
  }

  @AfterAll
  static void stop() {
    second.close();
    cluster.close();
  }

  @BeforeEach
  void createTenant() throws SQLException {
    try (Connection first = Jdbc.connect(cluster)) {
      run(first, "CREATE USER " + name, "CREATE DATABASE %s OWNER %s".formatted(name, name));
    }
    admin = Jdbc.connectToDatabase(cluster.routerPostgresAddress(), name);
    here = connect(cluster.routerPostgresAddress());
    there = connect(second.postgresAddress());
  }

  @AfterEach
  void disconnect() throws SQLException {
    admin.close();
    here.close();
    there.close();
  }

  private Connection connect(String address, String... options) throws SQLException {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("user=" + name);
    return Jdbc.connectToDatabase(address, name, all.toArray(String[]::new));
  }

  private void limit(String parameter, String value) throws SQLException {
    run(admin, "ALTER DATABASE %s SET halcyon.%s = '%s'".formatted(name, parameter, value));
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
  void deletesMakeRoomOnAllRoutersWhileTheRowsAreStillInFiles() throws Exception {
    run(
        here,
        "CREATE TABLE t (id int PRIMARY KEY, v text)",
        "SET default_table_placement = spread",
        "CREATE TABLE wide (id int PRIMARY KEY, v text)");
    limit("max_stored_bytes", "10MB");
    failsWith("53400", () -> run(here, insert("t", 1, 1_000_000)));
    run(here, insert("t", 1, 6_000), insert("wide", 1, 3_000));
    failsWith("53400", () -> run(here, "CREATE INDEX ON t (v)"));

    // Each leader fails over, and the rows move from memtables to files.
    for (EmbeddedNode node : cluster.nodes()) {
      node.stop();
      var _ = node.start();
      Eventually.holds("the node is ready", node::ready);
    }
    Eventually.matches("the size", this::used, bytes -> bytes > 8_500_000 && bytes < 9_700_000);
    limit("max_stored_bytes", "5MB");
    failsWith("53400", () -> run(here, insert("t", 0, 0)));
    failsWith("53400", () -> run(there, insert("t", 0, 0)));

    run(here, "DELETE FROM t WHERE id % 6 <> 0", insert("t", 0, 0));
    Eventually.holds("the other router writes", () -> passes(there, insert("t", -1, -1)));
    Eventually.matches("the size", this::used, bytes -> bytes > 3_500_000 && bytes < 4_600_000);
  }

  @Test
  void aDatabaseLeavesReplicationSlotsToAnother() throws SQLException {
    String create = "SELECT pg_create_logical_replication_slot('s%d', 'pgoutput')";
    String dropAll =
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = current_database()";
    for (int slot = 0; slot < 45; slot++) {
      run(admin, create.formatted(slot));
    }

    assertThatThrownBy(() -> run(admin, create.formatted(45)))
        .hasFieldOrPropertyWithValue("SQLState", "53400")
        .hasMessageContaining("all replication slots are in use");
    try (Connection other = Jdbc.connect(cluster)) {
      run(other, create.formatted(45), dropAll);
    }
    run(admin, dropAll);
  }

  @Test
  void aSubscriptionWaitsForRoomAndLosesNothing() throws SQLException {
    String table = "CREATE TABLE published (id int PRIMARY KEY, v text)";
    try (Connection source = Jdbc.connect(cluster)) {
      run(source, table, insert("published", 1, 200), "CREATE PUBLICATION p FOR TABLE published");
    }
    run(here, table);
    limit("max_stored_bytes", "100kB");
    run(
        admin,
        "CREATE SUBSCRIPTION s CONNECTION 'postgresql://halcyon@%s/halcyon' PUBLICATION p"
            .formatted(cluster.routerPostgresAddress()));
    Eventually.matches(
        "the error",
        () -> rows(admin, "TABLE halcyon_subscriptions").toString(),
        text -> text.contains("halcyon.max_stored_bytes"));
    limit("max_stored_bytes", "1MB");
    Eventually.isEqualTo(
        "the rows", () -> rows(here, "SELECT count(*) FROM published"), List.of("200"));
    run(admin, "DROP SUBSCRIPTION s");
  }
}
