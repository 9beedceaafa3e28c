package io.halcyon.cluster.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.ListenEvent;
import io.halcyon.client.ListenHandler;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlListener;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRequestId;
import io.halcyon.client.SqlResult;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The Java client's notifications and request ids.
@Tag("slow")
class SqlListenersAndIdsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(2).spreadTables().withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void start() throws IOException {
    sql = CLUSTER.client().withTimeout(PATIENCE).sql();
    sql.update("CREATE ROLE plain LOGIN");
  }

  private static String payload(SqlListener listener) {
    return ((ListenEvent.Notification) listener.poll(PATIENCE).orElseThrow()).payload();
  }

  private static void notify(String channel, String payload) {
    sql.query("SELECT pg_notify($1, $2)", channel, payload);
  }

  @Test
  void aPlainRoleReceivesCommittedNotificationsOfItsChannelsInOrder() {
    String odd = "Odd \"name\"; --";
    try (SqlListener listener = sql.with(new SqlOptions("plain", "", Map.of())).listen("a", odd)) {
      sql.update("BEGIN; NOTIFY a, 'undone'; ROLLBACK");
      notify("other", "unheard");
      int sender = sql.query("SELECT pg_backend_pid(), pg_notify($1, 'x')", odd).get(0).getInt(0);
      sql.query("SELECT pg_notify('a', n::text) FROM generate_series(1, 1000) n");

      assertThat(listener.poll(PATIENCE)).contains(new ListenEvent.Notification(odd, "x", sender));
      for (int n = 1; n <= 1000; n++) {
        assertThat(payload(listener)).isEqualTo(Integer.toString(n));
      }
      assertThat(listener.poll(Duration.ZERO)).isEmpty();
    }
    assertThatThrownBy(() -> sql.listen("x".repeat(64))).hasMessageContaining("1 to 63 bytes");
    assertThatThrownBy(sql::listen).hasMessageContaining("at least one channel");
  }

  @Test
  void aListenerThatFallsTooFarBehindGetsAGap() {
    try (SqlListener listener = sql.listen("c");
        SqlListener attentive = sql.listen("c")) {
      for (int round = 0; round < 5; round++) {
        sql.query(
            "SELECT pg_notify('c', rpad((500 * $1 + n)::text, 7900)) FROM generate_series(0, 499) n",
            round);
        for (int n = 0; n < 500; n++) {
          assertThat(payload(attentive)).hasSize(7900);
        }
      }
      int received = 0;
      ListenEvent event = listener.poll(PATIENCE).orElseThrow();
      while (event instanceof ListenEvent.Notification each) {
        assertThat(each.payload().strip()).isEqualTo(Integer.toString(received++));
        assertThat(received).isLessThan(2500);
        event = listener.poll(PATIENCE).orElseThrow();
      }
      assertThat(((ListenEvent.Gap) event).cause().message()).contains("53400");
    }
  }

  @Test
  void listeningThatEndsForGoodSaysWhy() throws Exception {
    sql.update("CREATE DATABASE doomed");
    try (SqlListener listener = sql.with(SqlOptions.DEFAULT.in("doomed")).listen("d")) {
      sql.update("DROP DATABASE doomed WITH (FORCE)");
      assertThatThrownBy(
              () -> {
                while (true) {
                  assertThat(listener.poll(PATIENCE)).containsInstanceOf(ListenEvent.Gap.class);
                  // It has reconnected just before the database was gone.
                  sql.query(
                      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query = 'LISTEN \"d\"'");
                }
              })
          .isInstanceOf(SqlException.class)
          .hasMessageContaining("3D000");
    }

    CompletableFuture<Throwable> failed = new CompletableFuture<>();
    SqlListener blocking;
    try (HalcyonClient client = HalcyonClient.connect(CLUSTER.router().process().grpcAddress())) {
      SqlClient own = client.withTimeout(PATIENCE).sql();
      blocking = own.listen("d");
      own.async()
          .listen(
              new ListenHandler() {
                @Override
                public void received(ListenEvent event) {}

                @Override
                public void failed(Throwable cause) {
                  failed.complete(cause);
                }
              },
              "d")
          .get();
    }
    assertThat(failed.get(2, TimeUnit.MINUTES)).hasMessageContaining("the client is closed");
    assertThat(blocking.next()).isEmpty();
  }

  @Test
  void resultsArriveWhileALaterStatementWaits() {
    try (SqlSession holder = sql.open();
        SqlSession session = sql.open()) {
      holder.query("SELECT pg_advisory_lock(1)");
      try (SqlResult result = session.execute("SELECT 1; SELECT pg_advisory_lock(1)")) {
        assertThat(result.toList()).hasSize(1);
        holder.query("SELECT pg_advisory_unlock(1)");
      }
    }
  }

  @Test
  void aRepeatedRequestIdReturnsTheStoredRows() {
    sql.update(
        "CREATE TABLE orders (id serial PRIMARY KEY, paid bool, weight real, note text, raw bytea)");
    SqlRequestId id = sql.newRequestId();
    String insert =
        "INSERT INTO orders (paid, weight, raw) VALUES (NULL, $1, $2), (true, NULL, NULL) RETURNING *";
    byte[] raw = {1, 2};

    List<SqlRow> first = sql.query(id, insert, 1.5f, raw);
    List<SqlRow> again =
        sql.async().query(SqlRequestId.parse(id.toString()), insert, 1.5f, raw).join();

    String stored = sql.query("SELECT * FROM orders ORDER BY id").toString();
    assertThat(first).hasSize(2).hasToString(stored);
    assertThat(again).hasToString(stored);
    assertThatThrownBy(() -> sql.update(id, "DELETE FROM orders"))
        .hasMessageContaining("request id");
  }

  @Test
  void aBatchWithARequestIdIsAtomicAndTakesEffectOnce() {
    sql.update("CREATE TABLE tags (id int PRIMARY KEY, name text)");
    String insert = "INSERT INTO tags VALUES ($1, $2)";
    List<List<?>> rows = List.of(List.of(1, "a"), Arrays.asList(2, null));
    SqlRequestId id = sql.newRequestId();

    assertThat(sql.batch(id, insert, rows)).containsExactly(1, 1);
    assertThat(sql.batch(id, insert, rows)).containsExactly(1, 1);
    assertThatThrownBy(
            () -> sql.batch(sql.newRequestId(), insert, List.of(List.of(3, "c"), List.of(1, "d"))))
        .isInstanceOf(SqlException.class)
        .hasMessageEndingWith("(23505) at batch index 1");
    assertThat(sql.query("SELECT * FROM tags")).hasSize(2);
  }
}
