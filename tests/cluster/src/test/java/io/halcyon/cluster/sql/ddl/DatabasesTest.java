package io.halcyon.cluster.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// Databases as clients see them.
@Tag("slow")
class DatabasesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2).withGrpc();

  private final SqlClient first = CLUSTER.sql();

  private Connection connect(String database) throws SQLException {
    return DriverManager.getConnection(CLUSTER.router().databaseUrl(database, "user=halcyon"));
  }

  private static String ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? rows.getString(1) : "";
      }
    }
  }

  private static void fails(ThrowingCallable call, String state) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(state));
  }

  @Test
  void aDatabaseInUseIsDroppedOnlyByForce() throws SQLException {
    first.update("CREATE DATABASE used");
    try (Connection user = connect("used");
        Connection admin = connect("postgres")) {
      ask(user, "CREATE TABLE t AS SELECT 1 AS a");
      assertThat(
              ask(
                  admin,
                  "SELECT count(*) FROM pg_stat_activity a JOIN pg_database d ON d.oid = datid WHERE d.datname = 'used'"))
          .isEqualTo("1");
      fails(() -> ask(admin, "DROP DATABASE used"), "55006");

      ask(admin, "DROP DATABASE used WITH (FORCE)");

      assertThat(user.isValid(0)).isFalse();
    }
    fails(() -> connect("used").close(), "3D000");
    first.update("CREATE DATABASE used");
    try (Connection user = connect("used")) {
      fails(() -> ask(user, "TABLE t"), "42P01");
    }
  }

  @Test
  void sessionsOfBothProtocolsStartWithTheDatabasesSettings() throws SQLException {
    first.update(
        "CREATE DATABASE lax; ALTER DATABASE lax SET default_transaction_isolation = 'read committed'");
    String question =
        "SELECT current_database() || ' ' || current_setting('transaction_isolation')";
    try (Connection wire = connect("lax");
        SqlSession grpc = first.with(SqlOptions.DEFAULT.in("lax")).open()) {
      ask(wire, "DISCARD ALL");
      assertThat(ask(wire, question)).isEqualTo("lax read committed");
      assertThat(grpc.query(question).getFirst().getString(0)).isEqualTo("lax read committed");
    }
    assertThatThrownBy(() -> first.with(SqlOptions.DEFAULT.in("none")).open())
        .hasMessageContaining("database \"none\" does not exist");
  }

  @Test
  void notificationsStayInTheirDatabase() throws SQLException {
    first.update("CREATE DATABASE loud");
    try (Connection listener = connect("loud");
        Connection beside = connect("halcyon")) {
      ask(listener, "LISTEN news");
      ask(beside, "LISTEN news");
      ask(beside, "NOTIFY news, 'first'");
      ask(listener, "NOTIFY news, 'loud'");
      ask(beside, "NOTIFY news, 'last'");

      assertThat(heard(listener, "loud")).containsExactly("loud");
      assertThat(heard(beside, "last")).containsExactly("first", "last");
    }
  }

  private static List<String> heard(Connection connection, String last) throws SQLException {
    List<String> payloads = new ArrayList<>();
    while (!payloads.contains(last)) {
      PGNotification[] more =
          connection.unwrap(PGConnection.class).getNotifications((int) PATIENCE.toMillis());
      assertThat(more).isNotEmpty();
      Arrays.stream(more).map(PGNotification::getParameter).forEach(payloads::add);
    }
    return payloads;
  }

  @Test
  void jobsAndFeedsFindTheirTable() throws SQLException {
    first.update("CREATE DATABASE big; CREATE TABLE items (other int)");
    try (Connection big = connect("big")) {
      ask(
          big,
          "CREATE TYPE size AS ENUM ('s'); CREATE TABLE items (id int PRIMARY KEY, s size CHECK (s = 's'::size))");
      ask(big, "INSERT INTO items SELECT generate_series(1, 20000), 's'");
      ask(big, "CREATE INDEX by_size ON items (s)");
      ask(big, "SELECT bt_index_check('by_size')");
      assertThat(ask(big, "SELECT status FROM halcyon_jobs")).isEqualTo("succeeded");
    }
    try (Feed feed = CLUSTER.client().feed(FeedSpec.tables("big.public.items").withInitialScan())) {
      List<FeedEvent> events = List.of();
      while (events.isEmpty()) {
        events = feed.poll(PATIENCE).orElseThrow().events();
      }
      assertThat(events.getFirst().table()).isEqualTo("big.public.items");
      assertThat(events.getFirst().afterText().orElseThrow()).endsWith("\"s\":\"s\"}");
    }
  }
}
