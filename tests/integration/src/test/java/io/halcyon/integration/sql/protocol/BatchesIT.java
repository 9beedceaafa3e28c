package io.halcyon.integration.sql.protocol;

import static io.halcyon.integration.sql.protocol.RawSession.FLUSH;
import static io.halcyon.integration.sql.protocol.RawSession.SYNC;
import static io.halcyon.integration.sql.protocol.RawSession.bind;
import static io.halcyon.integration.sql.protocol.RawSession.bytes;
import static io.halcyon.integration.sql.protocol.RawSession.execute;
import static io.halcyon.integration.sql.protocol.RawSession.message;
import static io.halcyon.integration.sql.protocol.RawSession.parse;
import static io.halcyon.integration.sql.protocol.RawSession.query;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What drivers send in the extended protocol without waiting for answers: batches, and statements
/// with a limit on their rows (docs/internals/sql-execution.md#batches).
@Tag("release")
class BatchesIT {
  private static final int ROUNDS = 12;

  private static final String TABLES =
      """
      drop table if exists child, parent;
      create table parent (id int primary key);
      insert into parent select generate_series(0, 400);
      create table child (
        id int primary key, code int unique, parent int references parent,
        n int not null default 0 check (n < 100000));
      insert into child (id) select generate_series(-30, -1)
      """;

  /// Each has the parameters 1 to 3. The last few inserts are not made together.
  private static final List<String> STATEMENTS =
      List.of(
          "insert into child (id, code, parent) values ($1, $2, $3)",
          "insert into child (id, n, parent) values ($1, 100000 / $2::int, $3) returning id, n",
          "insert into child (id, code, parent) values ($1, $2, $3) on conflict do nothing",
          "insert into child (id, n, parent) values ($1, $2, $3) on conflict (id)"
              + " do update set n = child.n + excluded.n",
          "insert into child (id, n, parent) values ($1, $2, $3) on conflict (id)"
              + " do update set n = excluded.n where excluded.n % 2 = 0",
          "insert into child (id, code, n) values ($1, $2, $3) on conflict (id)"
              + " do update set code = excluded.code returning id",
          "insert into child (id, code, n) values ($1, $2, $3 + (select count(*) from child)::int)",
          "insert into child (id, code, n) values ($1, $2, $3) returning $1 + id",
          "update child set n = n + 1000 / ($2::int % 97), parent = $3 where id = -($1::int % 40) returning n",
          "update child set id = -($2::int % 400), n = $3 where id = -($1::int % 40) and n < 20",
          "delete from child where id = -(100 / ($1::int % 99)) and $2::int > $3::int returning id");

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).spreadTables().readyWithin(Duration.ofMinutes(5)).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aBatchIsAnsweredAsItsStatementsAreOneByOne() throws IOException {
    RandomGenerator random = Randomness.seeded(67);
    try (RawSession session = new RawSession(cluster.routerPostgresAddress())) {
      session.ask(query(TABLES));
      for (String sql : STATEMENTS) {
        for (int round = 0; round < ROUNDS; round++) {
          // Of few values some come twice.
          int values = round % 3 == 0 ? 40 : round % 3 == 1 ? 420 : 100_000;
          List<byte[]> binds = new ArrayList<>();
          for (int row = 0; row < 25; row++) {
            int parent = random.nextInt(Math.min(values, 410));
            binds.add(
                bind(
                    "",
                    false,
                    bytes(random.nextInt(values)),
                    bytes(random.nextInt(values)),
                    bytes(parent)));
          }
          String begin = round % 2 == 0 ? "begin" : "begin isolation level read committed";
          assertThat(answers(session, begin, sql, binds, new byte[0]))
              .as("%s, round %d", sql, round)
              .isEqualTo(answers(session, begin, sql, binds, FLUSH));
        }
      }
    }
  }

  /// Returns what two batches of the same are answered, and what they leave; undoes it.
  ///
  /// @param between is sent after each statement
  private static List<String> answers(
      RawSession session, String begin, String sql, List<byte[]> binds, byte[] between)
      throws IOException {
    List<String> answers = new ArrayList<>(session.ask(query(begin)));
    List<byte[]> messages = new ArrayList<>(List.of(parse(sql)));
    binds.forEach(
        bind -> messages.add(bytes(bind, message('D', (byte) 'P', ""), execute("", 0), between)));
    messages.add(SYNC);
    for (int batch = 0; batch < 2; batch++) {
      answers.addAll(session.askTags(messages.toArray(byte[][]::new)));
      answers.addAll(session.ask(query("select * from child order by id")));
    }
    session.ask(query("rollback"));
    return answers;
  }

  @Test
  void aJdbcBatchRunsTogetherAndReturnsGeneratedKeys() throws SQLException {
    int rows = 500;
    try (Connection connection = Jdbc.connect(cluster)) {
      run(connection, "create table event (id serial primary key, n int, at timestamptz)");
      try (PreparedStatement insert =
          connection.prepareStatement(
              "insert into event (n, at) values (?, statement_timestamp())", new String[] {"id"})) {
        for (int n = 1; n <= rows; n++) {
          insert.setInt(1, n);
          insert.addBatch();
        }
        assertThat(insert.executeBatch()).hasSize(rows).containsOnly(1);
        try (ResultSet keys = insert.getGeneratedKeys()) {
          for (int n = 1; n <= rows; n++) {
            assertThat(keys.next()).isTrue();
            assertThat(keys.getInt(1)).isEqualTo(n);
          }
        }
      }
      assertThat(rows(connection, "select bool_and(id = n), count(distinct at) < 250 from event"))
          .containsExactly("t|t");
    }
  }

  @Test
  void aRowOfABatchMayNotReferToALaterOne() throws IOException {
    try (RawSession session = new RawSession(cluster.routerPostgresAddress())) {
      session.ask(query("create table staff (id int primary key, boss int references staff)"));
      List<byte[]> messages = new ArrayList<>(List.of(parse("insert into staff values ($1, $2)")));
      for (int[] row : new int[][] {{1, 1}, {2, 3}, {3, 1}}) {
        messages.add(bytes(bind("", false, bytes(row[0]), bytes(row[1])), execute("", 0)));
      }
      messages.add(SYNC);
      assertThat(session.ask(messages.toArray(byte[][]::new)))
          .containsExactly("1", "2", "C", "2", "E 23503", "Z");
    }
  }

  @Test
  void aMalformedMessageInABatchRollsBackEarlierStatements() throws IOException {
    try (RawSession session = new RawSession(cluster.routerPostgresAddress())) {
      session.ask(query("create table ahead (id int primary key)"));
      byte[] parse = parse("insert into ahead values ($1)");
      byte[][] runs = new byte[4][];
      Arrays.setAll(runs, id -> bytes(bind("", false, bytes(id)), execute("", 0)));
      byte[] misdescribed =
          bytes(bind("", false, bytes(9)), message('D', (byte) 'X', ""), execute("", 0));

      assertThat(session.ask(parse, runs[0], runs[1], runs[2], misdescribed, runs[3], SYNC))
          .endsWith("C", "2", "E 08P01", "Z");
      assertThat(session.ask(parse, runs[3], SYNC)).containsExactly("1", "2", "C", "Z");
      assertThat(session.ask(query("select * from ahead"))).containsExactly("T", "D 3", "C", "Z");
    }
  }

  @Test
  void anInsertIntoATableWithoutAKeyTakesTheSnapshot() throws SQLException {
    try (Connection first = Jdbc.connect(cluster);
        Connection second = Jdbc.connect(cluster)) {
      run(first, "create table log (line text)");
      run(first, "begin isolation level repeatable read", "insert into log values ('own')");
      run(second, "insert into log values ('later')");

      assertThat(rows(first, "select * from log")).containsExactly("own");
    }
  }

  /// pgjdbc's `executeUpdate` asks for one row at most.
  @Test
  void aJdbcUpdateIsRetriedAfterAConflict() throws Exception {
    try (Connection holder = Jdbc.connect(cluster);
        Connection loser = Jdbc.connect(cluster);
        Connection watcher = Jdbc.connect(cluster);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      run(
          holder,
          "create table hits (id int primary key, n int)",
          "insert into hits values (1, 0)");
      run(holder, "begin", "update hits set n = n + 1 where id = 1");
      Future<Integer> updated =
          threads.submit(() -> {
            try (Statement statement = loser.createStatement()) {
              return statement.executeUpdate("update hits set n = n + 10 where id = 1");
            }
          });
      String waiting = "select 1 from pg_stat_activity where wait_event_type = 'Lock'";
      Eventually.holds(
          "the update blocks or ends", () -> !rows(watcher, waiting).isEmpty() || updated.isDone());
      run(holder, "commit");

      assertThat(updated.get()).isOne();
      assertThat(rows(watcher, "select n from hits")).containsExactly("11");
    }
  }

  @Test
  void aWriteCompletesEvenIfItReturnsMoreRowsThanTheLimit() throws IOException {
    try (RawSession session = new RawSession(cluster.routerPostgresAddress())) {
      session.ask(query("create table limited (n int)"));
      byte[] insert =
          bytes(parse("insert into limited values (1), (2) returning n"), bind("", false));

      assertThat(session.ask(insert, execute("", 1), SYNC))
          .containsExactly("1", "2", "D 1", "s", "Z");
      assertThat(session.ask(insert, execute("", 3), SYNC)).endsWith("D 1", "D 2", "C", "Z");
      assertThat(session.ask(query("select count(*) from limited"))).contains("D 4");
    }
  }
}
