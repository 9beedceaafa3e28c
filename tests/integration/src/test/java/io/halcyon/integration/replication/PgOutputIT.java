package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.replication.LogSequenceNumber;

/// The streams of a cluster; `LogicalDecoderTest` covers the kinds of changes. Each test has a
/// schema, a publication of it and a slot, all with one name.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PgOutputIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3).spreadTables();

  private final String url = CLUSTER.jdbcUrl("halcyon");
  private String name;
  private PublisherSession sql;

  @BeforeEach
  void open(TestInfo test) throws SQLException {
    name = "out_" + Integer.toHexString(test.getDisplayName().hashCode());
    sql = PublisherSession.open(url + "&currentSchema=" + name);
    sql.run("create schema " + name);
  }

  @AfterEach
  void close() throws SQLException {
    sql.run("select pg_drop_replication_slot('%s')".formatted(name));
    sql.close();
  }

  private void publish(String tables) {
    sql.run(
        "create publication %s for %s".formatted(name, tables),
        "select pg_create_logical_replication_slot('%s', 'pgoutput')".formatted(name));
  }

  private void publishSchema() {
    publish("tables in schema " + name);
  }

  private SlotReader reader() throws SQLException {
    return new SlotReader(url, name, name);
  }

  /// Returns each transaction up to now as one line.
  private List<String> read(SlotReader reader) throws SQLException {
    return reader.upTo(sql.one("select pg_current_wal_lsn()")).stream()
        .map(changes -> String.join("; ", changes))
        .toList();
  }

  private List<String> readAll() throws SQLException {
    try (SlotReader reader = reader()) {
      return read(reader);
    }
  }

  @Test
  void aBulkLoadAndALargeUpdateArriveWholeAtAReaderThatPauses() throws SQLException {
    sql.run(
        """
        create table parent (id int primary key, v text);
        create table child (id int primary key, parent int references parent)
        """);
    publishSchema();
    try (SlotReader reader = reader()) {
      sql.run(
          "insert into parent select i, repeat('x', 100000) from generate_series(1, 200) i",
          "update parent set v = repeat('y', case id when 1 then 2000000 else 50000 end)");

      assertThat(reader.next().changes())
          .hasSize(200)
          .allMatch(change -> change.startsWith("I parent") && change.length() > 100_000);
      List<String> updates = reader.next().changes();
      assertThat(updates).hasSize(200).allMatch(change -> change.endsWith("y)"));
      assertThat(updates.getFirst().length()).isGreaterThan(2_000_000);
    }
  }

  /// The reader starts late, so it reads the expired change records from the history.
  @Test
  void aLargeTransactionKeepsItsOrderAndItsLoadedRows() throws SQLException {
    sql.run("create table t (id int primary key, v text)");
    publishSchema();
    sql.run(
        """
        insert into t select -i, repeat('x', 2000) from generate_series(1, 3000) i;
        create table loaded as select i from generate_series(1, 5000) i;
        alter table loaded add primary key (i); delete from loaded where i = 1; drop table loaded;
        delete from t where id = -1
        """,
        "truncate t");

    try (SlotReader reader = reader()) {
      List<String> changes = reader.next().changes();
      assertThat(changes).hasSize(8_002).endsWith("D loaded K(1)", "D t K(-1,)");
      assertThat(changes.subList(0, 3_000).stream().map(change -> -idOf(change))).isSorted();
      assertThat(changes.subList(3_000, 8_000))
          .doesNotHaveDuplicates()
          .allMatch(change -> change.startsWith("I loaded"));
      assertThat(reader.next().changes()).containsExactly("T t");
    }
  }

  @Test
  void valuesFollowTheRequestedFormat() throws SQLException {
    sql.run("create table t (id int primary key, v text)");
    publishSchema();
    sql.run("insert into t values (1, 'ok')");

    assertThat(readAll()).containsExactly("I t N(1,ok)");
    try (SlotReader reader = new SlotReader(url, name, name, LogSequenceNumber.INVALID_LSN, true)) {
      assertThat(read(reader)).containsExactly("I t N(00000001,6f6b)");
    }
  }

  @Test
  void tablesAndPublicationsChangeAtTheirCommits() throws SQLException {
    sql.run("create table a (id int primary key); create table b (id int primary key)");
    publish("table a");
    List<String> live;
    try (SlotReader reader = reader()) {
      sql.run(
          "insert into a values (1); insert into b values (1)",
          "alter publication %s add table b; insert into b values (2)".formatted(name),
          "alter table a add v text default 'd'; insert into a values (2)",
          "alter publication %s drop table a".formatted(name),
          "insert into a values (3); insert into b values (3)",
          "alter publication %1$s set tables in schema %1$s".formatted(name),
          "create table c as select 1 as id; drop table b",
          "alter table c rename to d",
          "insert into d values (2)");
      live = read(reader);
    }

    assertThat(live)
        .containsExactly("I a N(1)", "I b N(2)", "I a N(2,d)", "I b N(3)", "I c N(1)", "I d N(2)")
        .isEqualTo(readAll());
  }

  @Test
  void resumingAtEachCommitDeliversConcurrentTransactionsOnceAndWhole() throws Exception {
    sql.run("create table t (id int primary key)");
    publishSchema();
    try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> done = new ArrayList<>();
      for (int writer = 0; writer < 8; writer++) {
        int first = writer * 3 + 1;
        done.add(writers.submit(() -> insertPairs(first, 3)));
      }
      for (Future<Boolean> each : done) {
        assertThat(each.get()).isTrue();
      }
    }

    List<String> all = new ArrayList<>();
    LogSequenceNumber from = LogSequenceNumber.INVALID_LSN;
    while (all.size() < 48) {
      try (SlotReader reader = new SlotReader(url, name, name, from, false)) {
        SlotReader.Transaction next = reader.next();
        assertThat(next.changes().stream().mapToInt(PgOutputIT::idOf).sum()).isZero();
        all.addAll(next.changes());
        from = next.end();
      }
    }
    assertThat(all).hasSize(48).doesNotHaveDuplicates();
  }

  private boolean insertPairs(int first, int count) throws SQLException {
    try (PublisherSession writer = PublisherSession.open(url + "&currentSchema=" + name)) {
      for (int id = first; id < first + count; id++) {
        writer.run("insert into t values (%d), (%d)".formatted(id, -id));
      }
    }
    return true;
  }

  private static int idOf(String change) {
    return Integer.parseInt(change.replaceAll("[^-0-9]", ""));
  }

  @Test
  void resumingAtAnyMessageRepeatsItsTransactionWithTheSamePositions() throws SQLException {
    sql.run("create table t (id int primary key)");
    publishSchema();
    sql.run("insert into t select generate_series(1, 40)");
    SlotReader.Transaction first;
    try (SlotReader reader = reader()) {
      first = reader.next();
    }

    for (long position : List.of(first.positions().getFirst(), first.positions().getLast())) {
      try (SlotReader reader =
          new SlotReader(url, name, name, LogSequenceNumber.valueOf(position), false)) {
        assertThat(reader.next()).isEqualTo(first);
      }
    }
  }
}
