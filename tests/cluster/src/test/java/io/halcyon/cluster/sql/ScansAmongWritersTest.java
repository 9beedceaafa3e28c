package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cluster.Gate;
import io.halcyon.cluster.Message;
import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements that scan a table and write, while others write to that table
/// (docs/internals/two-phase-commit.md#contention).
@Tag("release")
class ScansAmongWritersTest {
  /// A condition that is true, and whose read [#runAmongWrites] holds.
  private static final String SLOWLY =
      "not exists (select from turnstile where name = 'held here')";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static int schemas;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicLong rounds = new AtomicLong();
  private Connection scanner;
  private Connection writer;

  @BeforeEach
  void connect() throws SQLException {
    String schema = "s" + schemas++;
    scanner = connect(schema);
    writer = connect(schema);
    run(
        scanner,
        """
        create schema %s;
        create table busy (id int primary key, kind int, n int);
        create table totals (n bigint);
        create table turnstile (name text primary key);
        insert into busy select i, i %% 10, 0 from generate_series(1, 100) i
        """
            .formatted(schema));
  }

  private static Connection connect(String schema) throws SQLException {
    Connection connection = CLUSTER.connect();
    run(connection, "set search_path = " + schema);
    return connection;
  }

  @AfterEach
  void disconnect() throws SQLException {
    over.set(true);
    threads.close();
    scanner.close();
    writer.close();
  }

  private static int run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return statement.getUpdateCount();
    }
  }

  private static long ask(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      assertThat(rows.next()).isTrue();
      return rows.getLong(1);
    }
  }

  /// Counts up in the first row, and reads both tables, so that no writer keeps its snapshot.
  /// Returns how far it has counted.
  private Future<Long> keepWriting() {
    return threads.submit(() -> {
      long count = 0;
      while (!over.get()) {
        count += run(writer, "update busy set n = n + 1 where id = 1");
        ask(writer, "select (select sum(n) from busy) + (select count(*) from totals)");
        rounds.incrementAndGet();
      }
      return count;
    });
  }

  /// Holds each attempt of a statement until [#keepWriting] has done a whole round, or has to wait.
  private int runAmongWrites(String statement) throws Exception {
    try (Gate gate = CLUSTER.network().holdRequests(call -> call.mentions("held here"))) {
      Future<Integer> changed = threads.submit(() -> run(scanner, statement));
      List<Message> held = new ArrayList<>(List.of(gate.next()));
      while (!held.isEmpty()) {
        long before = rounds.get();
        Eventually.holds(
            "the writer's turn",
            () -> {
              return rounds.get() > before + 1 || waitsFor(Duration.ofMillis(10));
            });
        held.forEach(Message::deliver);
        held =
            Eventually.matches(
                "the next read", gate::arrived, next -> !next.isEmpty() || changed.isDone());
      }
      return changed.get();
    }
  }

  /// Returns whether a request stays unanswered at its shard for some time.
  private static boolean waitsFor(Duration time) {
    List<ShardCall> before = CLUSTER.network().unanswered();
    CLUSTER.clock().advance(time);
    return CLUSTER.network().unanswered().stream().anyMatch(before::contains);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update busy set n = n + 1 where kind = 7 and ",
        "delete from busy where kind = 7 and ",
        "insert into totals select sum(n) from busy where true group by kind having "
      })
  void aScanningWriteCompletesAndNoConcurrentWriterFails(String statement) throws Exception {
    Future<Long> written = keepWriting();

    assertThat(runAmongWrites(statement + SLOWLY)).isEqualTo(10);

    over.set(true);
    long count = written.get();
    assertThat(ask(scanner, "select n from busy where id = 1")).isEqualTo(count);
  }

  /// More rows than are locked, and the writer's is among the last.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void allRowsOfATableAreChanged(String level) throws Exception {
    run(scanner, "insert into busy select -i, 0, 0 from generate_series(1, 11000) i");
    run(scanner, "set default_transaction_isolation = '" + level + "'");
    Future<Long> written = keepWriting();

    assertThat(run(scanner, "update busy set n = n + 1")).isEqualTo(11_100);

    over.set(true);
    long count = written.get();
    assertThat(ask(scanner, "select sum(n) from busy")).isEqualTo(11_100 + count);
  }

  /// So many rows that shards search them.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void twoScansThatUpdateTheSameRowsLoseNoUpdate(String level) throws Exception {
    run(scanner, "insert into busy select i, i % 100, 0 from generate_series(101, 5000) i");
    List<Future<?>> both = new ArrayList<>();
    for (Connection connection : List.of(scanner, writer)) {
      run(connection, "set default_transaction_isolation = '" + level + "'");
      both.add(
          threads.submit(() -> {
            for (int i = 0; i < 5; i++) {
              assertThat(run(connection, "update busy set n = n + 1 where kind = 77"))
                  .isEqualTo(49);
            }
            return true;
          }));
    }
    for (Future<?> each : both) {
      each.get();
    }

    assertThat(ask(scanner, "select sum(n) from busy")).isEqualTo(490);
  }

  @Test
  void aTransactionSeesItsOwnWrites() throws Exception {
    run(scanner, "insert into busy select i, i % 100, 0 from generate_series(101, 5000) i");
    run(scanner, "begin; update busy set kind = 77 where id = 4000");

    assertThat(run(scanner, "delete from busy where kind = 77")).isEqualTo(50);
  }

  /// Shards read the stretches between its writes one after the other.
  @ParameterizedTest
  @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
  void aTransactionThatHasWrittenAggregatesOneSnapshot(String level) throws Exception {
    run(scanner, "insert into busy select i, 0, 0 from generate_series(101, 12000) i");
    Future<?> moved =
        threads.submit(() -> {
          while (!over.get()) {
            run(writer, "update busy set n = n + sign(id - 6000) where id in (2000, 11000)");
          }
          return true;
        });

    for (int round = 0; round < 10; round++) {
      run(scanner, "begin isolation level " + level);
      run(scanner, "update busy set n = 1 where id in (4000, 8000)");
      assertThat(ask(scanner, "select sum(n) from busy")).isEqualTo(2);
      run(scanner, "rollback");
    }

    over.set(true);
    moved.get();
  }

  @Test
  void createTableAsReadsOneSnapshot() throws Exception {
    Future<Long> written = keepWriting();

    var _ = runAmongWrites("create table copied as select * from busy where " + SLOWLY);

    assertThat(ask(scanner, "select count(*) from copied")).isEqualTo(100);
    over.set(true);
    written.get();
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read"})
  void creatingTablesAtWeakerIsolationDoesNotConflictWithWriters(String level) throws Exception {
    run(scanner, "begin isolation level " + level);
    run(scanner, "create table copied as select * from busy");
    run(scanner, "insert into copied select * from busy");
    run(writer, "update busy set n = 1 where id = 1");

    run(scanner, "commit");

    assertThat(ask(scanner, "select count(*) from copied where n = 0")).isEqualTo(200);
  }

  @Test
  void aRefreshAmongOtherStatementsOfAMessageHasTheirSnapshot() throws Exception {
    run(scanner, "create materialized view kept as select * from busy");
    run(scanner, "set default_transaction_isolation = 'repeatable read'");
    run(writer, "select pg_advisory_lock(1)");
    String message =
        """
        select count(*) from busy; select pg_advisory_xact_lock(1);
        refresh materialized view kept
        """;
    Future<?> refreshed = threads.submit(() -> run(scanner, message));
    CLUSTER.router().awaitBlocked(refreshed);

    run(writer, "insert into busy values (101, 0, 0)");
    run(writer, "select pg_advisory_unlock(1)");
    refreshed.get();

    assertThat(ask(scanner, "select count(*) from kept")).isEqualTo(100);
  }

  @Test
  void aSerializationFailureNamesTheTable() throws Exception {
    run(scanner, "begin");
    run(scanner, "insert into totals select sum(n) from busy returning *");
    run(writer, "update busy set n = (select count(*) + 1 from totals) where id = 1");

    assertThatThrownBy(() -> run(scanner, "commit"))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("40001"))
        .hasMessageContaining("table \"busy\"")
        .hasMessageContaining("REPEATABLE READ");
  }
}
