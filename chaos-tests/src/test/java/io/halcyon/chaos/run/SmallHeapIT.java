package io.halcyon.chaos.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// Servers of 256 MiB, of which clients ask more than that at once
/// (docs/internals/admission-control.md#large-messages).
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("release")
class SmallHeapIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String LARGE = "x".repeat(900_000);
  private static final int VALUES = 12;

  private static LocalCluster cluster;
  private static HalcyonClient client;
  private static int port;
  private static String url;

  /// What one of many clients does.
  private interface Work {
    void run(int number) throws Exception;
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = ThisBuild.started("small-heap");
    client =
        HalcyonClient.builder()
            .addresses(cluster.routerAddresses().getFirst())
            .timeout(PATIENCE)
            .build();
    port = Integer.parseInt(postgresPort());
    url = "jdbc:postgresql://127.0.0.1:%d/halcyon?user=root".formatted(port);
    client
        .sql()
        .update(
            "create table t (id int primary key, v text) with (placement = spread, key_blocks = off)");
    for (int i = 0; i < VALUES; i++) {
      client.put("large/" + i, LARGE);
      client.sql().update("insert into t values ($1, $2)", i, LARGE);
    }
  }

  private static String postgresPort() throws IOException {
    for (Path log : cluster.logs()) {
      Matcher said =
          Pattern.compile("PostgreSQL protocol served.*?port\\W+(\\d+)")
              .matcher(Files.readString(log));
      if (said.find()) {
        return said.group(1);
      }
    }
    throw new AssertionError("no router has told its port");
  }

  @AfterEach
  void allServersLive() {
    assertThat(cluster.unexpectedExits()).isEmpty();
    assertThat(ServerLogs.errors(cluster.logs(), List.of())).isEmpty();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static void atOnce(int clients, Work work) throws Exception {
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<Integer>> running = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        int number = i;
        running.add(
            threads.submit(() -> {
              work.run(number);
              return number;
            }));
      }
      for (Future<Integer> each : running) {
        var _ = each.get();
      }
    }
  }

  private static void assertFails(String state, ThrowingCallable statements) {
    assertThatThrownBy(statements)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo(state));
  }

  @Test
  void scansOfLargeValuesTakeTurns() throws Exception {
    atOnce(
        80,
        _ ->
            assertThat(client.scanPage(Scan.prefix("large/"), new byte[0]).entries()).isNotEmpty());
  }

  @Test
  void everyWatcherOfLargeValuesGetsEachOnce() throws Exception {
    int watchers = 80;
    List<String> keys = List.of("watched/a", "watched/b", "watched/c", "watched/d");
    CyclicBarrier open =
        new CyclicBarrier(watchers, () -> keys.forEach(key -> client.put(key, LARGE)));
    atOnce(
        watchers,
        _ -> {
          try (Watch watch = client.watch(WatchSpec.prefix("watched/"))) {
            var _ = watch.next();
            open.await();
            List<String> told = new ArrayList<>();
            while (told.size() < keys.size()) {
              watch
                  .next()
                  .orElseThrow()
                  .events()
                  .forEach(e -> told.add(new String(e.key(), UTF_8)));
            }
            assertThat(told).isEqualTo(keys);
          }
        });
  }

  @Test
  void queriesOfLargeRowsTakeTurns() throws Exception {
    CyclicBarrier connected = new CyclicBarrier(40);
    atOnce(
        connected.getParties(),
        _ -> {
          try (Connection connection = DriverManager.getConnection(url)) {
            connected.await();
            ResultSet rows =
                connection.createStatement().executeQuery("select length(v) from t limit 5");
            int count = 0;
            while (rows.next()) {
              count++;
            }
            assertThat(count).isEqualTo(5);
          }
        });
  }

  @Test
  void largeStatementsTakeTurns() throws Exception {
    CyclicBarrier connected = new CyclicBarrier(60);
    String sql =
        "select count(*) from (values "
            + "(1, 'a', 1.5, null), ".repeat(8_000)
            + "(1, 'a', 1, 1)) v";
    atOnce(
        connected.getParties(),
        _ -> {
          try (Connection connection = DriverManager.getConnection(url)) {
            connected.await();
            ResultSet rows = connection.createStatement().executeQuery(sql);
            assertThat(rows.next() && rows.getInt(1) == 8_001).isTrue();
            // Idle, they keep no more than its text.
            connected.await();
          }
        });
  }

  @Test
  @Tag("long")
  void idleSessionsKeepNeitherTheirLastStatementNorWhatItHasWritten() throws Exception {
    String sql =
        "begin; insert into t select -i, repeat('x', 900000) from generate_series(1, 5) i; rollback --"
            + LARGE.repeat(8);
    List<AutoCloseable> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 36; i++) {
        Connection connection = DriverManager.getConnection(url + "&preferQueryMode=simple");
        idle.add(connection);
        connection.createStatement().execute(sql);
        SqlSession session = client.sql().open();
        idle.add(session);
        session.update(sql);
      }
    } finally {
      for (AutoCloseable each : idle) {
        each.close();
      }
    }
  }

  @Test
  void theCursorsOfOneSessionComeToAnEnd() throws Exception {
    try (Connection connection = DriverManager.getConnection(url)) {
      connection.setAutoCommit(false);
      assertFails(
          "53200",
          () -> {
            for (int i = 0; i < 100; i++) {
              connection
                  .createStatement()
                  .execute("declare c%d cursor for table t; move c%1$d".formatted(i));
            }
          });
    }
  }

  /// Those who wait for the row hold all the room that newcomers may have.
  @Test
  void whoHasALockDoesNotWaitForTheRoomOfThoseWhoWantIt() throws Exception {
    client.sql().update("create table hot (id int primary key, v text)");
    client.sql().update("insert into hot values (1, '')");
    CyclicBarrier connected = new CyclicBarrier(15);
    atOnce(
        connected.getParties(),
        _ -> {
          try (Connection connection = DriverManager.getConnection(url);
              PreparedStatement update =
                  connection.prepareStatement("update hot set v = left(?, 1) where id = 1")) {
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            update.setString(1, LARGE);
            connected.await();
            assertThat(update.executeUpdate() + update.executeUpdate()).isEqualTo(2);
            connection.commit();
          }
        });
  }

  /// As drivers do that ask for the types of parameters first.
  @Test
  void anUnnamedStatementOfWhichOnlyTheTextIsKeptCanStillBeBound() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      send(out, "", "\0\3\0\0user\0root\0\0");
      var _ = answers(in);
      send(out, "P", "\0select $1::int + length('" + "x".repeat(5_000) + "')\0\0\0");
      send(out, "S", "");
      assertThat(answers(in)).containsExactly("1");

      send(out, "B", "\0\0\0\0\0\1\0\0\0\1" + "7\0\0");
      send(out, "E", "\0\0\0\0\0");
      send(out, "S", "");

      assertThat(answers(in)).containsExactly("2", "D\0\1\0\0\0\4" + "5007", "CSELECT 1\0");
    }
  }

  private static void send(DataOutputStream out, String type, String body) throws IOException {
    out.writeBytes(type);
    out.writeInt(Integer.BYTES + body.length());
    out.writeBytes(body);
  }

  /// Returns type and body of each message before the one that says "ready".
  private static List<String> answers(DataInputStream in) throws IOException {
    List<String> messages = new ArrayList<>();
    while (true) {
      char type = (char) in.readByte();
      String body = new String(in.readNBytes(in.readInt() - Integer.BYTES), UTF_8);
      if (type == 'Z') {
        return messages;
      }
      messages.add(type + body);
    }
  }

  @Test
  void aMessageThatCannotFitIsRefusedAndTheSessionGoesOn() throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement length = connection.prepareStatement("select length(?)")) {
      length.setString(1, "x".repeat(60 << 20));
      assertFails("53200", length::executeQuery);

      length.setString(1, LARGE);
      assertThat(length.executeQuery().next()).isTrue();
    }
  }

  @Test
  void aQuoteThatIsNotClosedDoesNotMakeOneRowOfALargeFile() throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
      String file = "-1,\"open\n" + "-2,and so on\n".repeat(4_500_000) + "\"";

      assertFails("54000", () -> copies.copyIn("copy t from stdin csv", new StringReader(file)));
    }
  }

  @Test
  void whatASessionNeverLetsGoOfIsRefusedInTheEnd() throws SQLException {
    String value = "'" + "x".repeat(100_000) + "'";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      assertFails(
          "53200",
          () -> {
            for (int i = 0; i < 3_000; i++) {
              statement.execute("prepare p" + i + " as select " + value);
            }
          });
      statement.execute("deallocate all");
      statement.execute("prepare again as select " + value);
      assertFails(
          "54000",
          () -> {
            for (int i = 0; i < 3_000; i++) {
              statement.execute("set own.v" + i + " to " + value);
            }
          });
    }
  }
}
