package io.halcyon.cluster.sql.session;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlException;
import io.halcyon.cluster.TestCluster;
import io.halcyon.cluster.TestRouter;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.pgwire.PostgresConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// `LISTEN` and `NOTIFY` as clients see them, over two routers. That something does not arrive is
/// seen by what is notified behind it.
@Tag("slow")
class NotificationsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int WAITING_BYTES_MAX = 1 << 16;

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(2).spreadTables().withGrpc();

  private static TestRouter second;

  @BeforeAll
  static void start() throws Exception {
    PostgresConfig usual = PostgresConfig.DEFAULT;
    second =
        CLUSTER.addRouter(config ->
            config.withPostgres(
                new PostgresConfig(
                    true,
                    usual.connectionsMax(),
                    usual.messageBytesMax(),
                    WAITING_BYTES_MAX,
                    usual.startupTimeout(),
                    usual.keepAlive())));
  }

  private static Connection first() throws SQLException {
    return CLUSTER.connect();
  }

  private static Connection other() throws SQLException {
    return second.connect();
  }

  private static void fails(Connection connection, String sql, String sqlState, String message) {
    assertThatThrownBy(() -> run(connection, sql))
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(sqlState));
  }

  /// Waits, without saying anything, until a payload has come; returns all until then.
  private static List<String> heard(Connection connection, String last) throws SQLException {
    PGConnection listening = connection.unwrap(PGConnection.class);
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    List<String> payloads = new ArrayList<>();
    while (!payloads.contains(last)) {
      assertThat(SystemClock.INSTANCE.monotonicNanos()).as("heard %s", payloads).isLessThan(end);
      for (PGNotification notification : orNone(listening.getNotifications(1_000))) {
        payloads.add(notification.getParameter());
      }
    }
    return payloads;
  }

  private static PGNotification[] orNone(PGNotification[] notifications) {
    return notifications == null ? new PGNotification[0] : notifications;
  }

  @Test
  void anIdleConnectionReceivesNotificationsFromAnotherRouter() throws Exception {
    try (Connection listener = first();
        Connection notifier = other()) {
      run(listener, "listen jobs");
      run(notifier, "notify jobs, 'one'");
      PGConnection listening = listener.unwrap(PGConnection.class);
      PGNotification[] notifications = new PGNotification[0];
      while (notifications.length == 0) {
        notifications = orNone(listening.getNotifications(1_000));
      }
      assertThat(notifications).hasSize(1);
      assertThat(notifications[0].getName()).isEqualTo("jobs");
      assertThat(notifications[0].getParameter()).isEqualTo("one");
      assertThat(notifications[0].getPID())
          .isEqualTo(notifier.unwrap(PGConnection.class).getBackendPID())
          .isNotEqualTo(listening.getBackendPID());
    }
  }

  @Test
  void onlyCommittedNotificationsArriveOnceAndInOrder() throws Exception {
    try (Connection listener = first();
        Connection notifier = other()) {
      run(listener, "listen \"Order\"");
      run(notifier, "begin", "notify \"Order\", 'lost'", "rollback");
      run(notifier, "begin", "notify \"Order\", 'b'", "savepoint s", "notify \"Order\", 'undone'");
      run(notifier, "rollback to s", "notify \"Order\", 'a'", "notify \"Order\", 'b'");
      run(notifier, "notify elsewhere, 'c'", "create table ordered (id int primary key)");
      run(notifier, "insert into ordered values (1), (2)");
      run(notifier, "select pg_notify('Order', 'row ' || id) from ordered order by id", "commit");
      run(notifier, "notify \"Order\"", "notify \"Order\", 'a'");
      run(notifier, "begin read only", "notify \"Order\", 'read-only'", "commit");
      run(notifier, "notify \"Order\", 'end'");
      assertThat(heard(listener, "end"))
          .containsExactly("b", "a", "row 1", "row 2", "", "a", "read-only", "end");
    }
  }

  @Test
  void listenTakesEffectAtCommit() throws Exception {
    try (Connection listener = first();
        Connection notifier = other()) {
      run(notifier, "notify early, 'before'");
      run(listener, "begin", "listen early");
      run(notifier, "notify early, 'meanwhile'");
      assertThat(rows(listener, "select pg_listening_channels()")).isEmpty();
      run(listener, "notify early, 'own'", "commit");
      assertThat(rows(listener, "select pg_listening_channels()")).containsExactly("early");
      run(notifier, "notify early, 'behind'");
      assertThat(heard(listener, "behind")).containsExactly("own", "behind");
      run(listener, "begin", "listen never", "rollback", "begin", "unlisten early", "rollback");
      run(notifier, "notify never, 'x'", "notify early, 'still'");
      assertThat(heard(listener, "still")).containsExactly("still");
    }
  }

  @Test
  void notificationsArriveInCommitOrder() throws Exception {
    try (Connection listener = other();
        Connection quick = first();
        Connection slow = first()) {
      run(quick, "create table seen (id int primary key)");
      for (int round = 0; round < 5; round++) {
        run(slow, "begin", "select * from seen");
        run(listener, "listen \"order\"");
        run(quick, "notify \"order\", 'first'");
        run(slow, "notify \"order\", 'second'", "commit");
        run(quick, "notify \"order\", 'third'");
        assertThat(heard(listener, "third")).containsExactly("first", "second", "third");
        run(listener, "unlisten \"order\"");
      }
    }
  }

  @Test
  void noNotificationArrivesInsideATransaction() throws Exception {
    try (Connection listener = first();
        Connection idle = first();
        Connection notifier = other()) {
      run(listener, "listen later", "begin", "select 1");
      run(idle, "listen later");
      run(notifier, "notify later, 'x'");
      assertThat(heard(idle, "x")).containsExactly("x");
      run(listener, "select 1");
      assertThat(orNone(listener.unwrap(PGConnection.class).getNotifications())).isEmpty();
      run(listener, "commit");
      assertThat(heard(listener, "x")).containsExactly("x");
    }
  }

  @Test
  void unlistenDeliversTheNotificationsAcknowledgedBeforeIt() throws Exception {
    try (Connection listener = first();
        Connection notifier = other()) {
      for (String ending : List.of("unlisten a", "unlisten *", "discard all")) {
        run(listener, "listen a");
        run(notifier, "notify a, 'last'");
        run(listener, ending);
        assertThat(orNone(listener.unwrap(PGConnection.class).getNotifications())).hasSize(1);
      }
    }
  }

  @Test
  void noNotificationArrivesAfterUnlisten() throws Exception {
    try (Connection listener = first();
        Connection notifier = other()) {
      for (String ending : List.of("unlisten a", "unlisten *", "discard all")) {
        run(listener, "listen a", ending);
        assertThat(rows(listener, "select pg_listening_channels()")).isEmpty();
        run(listener, "listen b");
        run(notifier, "notify a, 'a'", "notify b, 'b'");
        assertThat(heard(listener, "b")).containsExactly("b");
      }
      assertThat(rows(listener, "select pg_notification_queue_usage()")).containsExactly("0");
    }
  }

  @Test
  void invalidNotificationsAreRefusedAsInPostgresql() throws Exception {
    try (Connection connection = first()) {
      fails(connection, "select pg_notify('', 'x')", "22023", "channel name cannot be empty");
      fails(connection, "select pg_notify(null, 'x')", "22023", "channel name cannot be empty");
      fails(connection, "select pg_notify(repeat('x', 64), '')", "22023", "channel name too long");
      fails(
          connection,
          "select pg_notify('x', repeat('x', 8000))",
          "22023",
          "payload string too long");
      run(connection, "select pg_notify(repeat('x', 63), repeat('x', 7999))", "begin");
      fails(connection, "select 1 / 0", "22012", "division by zero");
      fails(connection, "notify x", "25P02", "current transaction is aborted");
    }
    assertThatThrownBy(() -> CLUSTER.sql().update("LISTEN x"))
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("0A000"))
        .hasMessageContaining("LISTEN");
  }

  @Test
  void aClientThatDoesNotReadLosesItsConnectionAndLearnsWhy() throws Exception {
    try (Connection slow = other();
        Connection quick = other();
        Connection notifier = first()) {
      run(slow, "listen much");
      run(quick, "listen \"end\"");
      // More than the sockets between them hold.
      for (int i = 0; i < 20; i++) {
        run(
            notifier,
            "select pg_notify('much', i || repeat('x', 7000)) from generate_series(1, 200) i");
      }
      run(notifier, "notify \"end\", 'end'");
      assertThat(heard(quick, "end")).containsExactly("end");
      assertThatThrownBy(() -> heard(slow, "never"))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53400"))
          .hasMessageContaining("is not reading its notifications");
    }
  }
}
