package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.SharedCluster;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.replication.LogSequenceNumber;

/// The messages that a slot delivers. Each test has a schema, a publication of it and a slot, all
/// with one name.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PgOutputIT {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(3);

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
  void oldRowsFollowTheReplicaIdentity() throws SQLException {
    sql.run(
        """
        create table k (id int primary key, v text);
        create table f (a int, b text); alter table f replica identity full;
        create table i (code text not null unique, v int);
        alter table i replica identity using index i_code_key
        """);
    publishSchema();
    sql.run(
        "insert into k values (1, 'a'); insert into f values (1, null); insert into i values ('x', 1)",
        "update k set v = 'b'; update f set b = 'c'; update i set code = 'y'",
        "update k set id = 2",
        "begin; insert into k values (9, 'never'); rollback",
        "delete from k; delete from f; delete from i");

    assertThat(readAll())
        .containsExactly(
            "I k N(1,a); I f N(1,); I i N(x,1)",
            "U k N(1,b); U f O(1,) N(1,c); U i K(x,) N(y,1)",
            "D k K(1,); I k N(2,b)",
            "D k K(2,); D f O(1,c); D i K(y,)");
  }

  @Test
  void uniqueValuesAreReleasedBeforeTheyAreTaken() throws SQLException {
    sql.run(
        """
        create table u (id int primary key, n int unique);
        insert into u values (1, 1), (2, 2), (3, 3);
        create table p (id int primary key, who text, active bool);
        create unique index on p (lower(who)) where active;
        insert into p values (1, 'A', false), (2, 'a', true)
        """);
    publishSchema();
    sql.run(
        "update u set n = 4 where id = 3; update u set n = 3 where id = 2; update u set n = 2 where id = 1",
        "update u set n = 0 where id = 1; update u set n = 2 where id = 2; update u set n = 3 where id = 1",
        "delete from u where id = 3; insert into u values (0, 4)",
        "update p set active = false where id = 2; update p set active = true where id = 1");

    assertThat(readAll())
        .containsExactly(
            "U u N(3,4); U u N(2,3); U u N(1,2)",
            "D u K(1,); U u N(2,2); I u N(1,3)",
            "D u K(3,); I u N(0,4)",
            "U p N(2,a,f); U p N(1,A,t)");
  }

  @Test
  void rowFiltersAndColumnListsApplyToBothVersionsOfARow() throws SQLException {
    sql.run(
        """
        create table t (id int primary key, zone text not null, v int, secret text);
        create unique index zoned on t (id, zone); alter table t replica identity using index zoned
        """);
    publish("table t (id, zone, v) where (zone = 'eu')");
    sql.run(
        "insert into t values (1, 'eu', 0, 's'), (2, 'us', 0, 's')",
        "update t set v = 1",
        "update t set zone = case zone when 'eu' then 'us' else 'eu' end",
        "delete from t where id = 1");

    assertThat(readAll())
        .containsExactly("I t N(1,eu,0)", "U t N(1,eu,1)", "D t K(1,eu,); I t N(2,eu,1)");
  }

  @Test
  void userTypesAreDescribedAndGeneratedColumnsLeftOut() throws SQLException {
    sql.run(
        """
        create type mood as enum ('ok'); create domain positive as int check (value > 0);
        create table t (id positive primary key, m mood, twice int generated always as (id * 2) stored)
        """);
    publishSchema();
    sql.run("insert into t values (1, 'ok')", "alter type mood add value 'no'");
    sql.run("insert into t values (2, 'no')");

    try (SlotReader reader = new SlotReader(url, name, name, LogSequenceNumber.INVALID_LSN, true)) {
      assertThat(read(reader)).containsExactly("I t N(00000001,6f6b)", "I t N(00000002,6e6f)");
      assertThat(reader.descriptions())
          .startsWith("type .int4", "type " + name + ".mood", "t d *id m");
    }
  }

  @Test
  void onlyATruncateStatementSendsATruncate() throws SQLException {
    sql.run(
        """
        create table parent (id int primary key, v int); insert into parent values (1, 1), (2, 2);
        create table child (id int primary key, parent int references parent)
        """);
    publishSchema();
    sql.run(
        "alter table parent alter v type bigint",
        "update parent set v = 7 where id = 2; alter table parent alter v type numeric",
        "truncate parent cascade",
        "insert into parent values (3, 3)",
        "truncate parent, child; insert into parent values (4, 4)",
        "alter publication %s set (publish = 'insert')".formatted(name),
        "truncate parent, child; insert into parent values (5, 5)");

    assertThat(readAll())
        .containsExactly(
            "D parent K(2,); I parent N(2,7)",
            "T child parent",
            "I parent N(3,3)",
            "T child parent; I parent N(4,4)",
            "I parent N(5,5)");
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
  void partitionsArePublishedAsTheirRootOnRequest() throws SQLException {
    sql.run(
        """
        create table r (id int primary key, v text) partition by range (id);
        create table r1 partition of r for values from (0) to (10)
        """);
    publish("table r with (publish_via_partition_root)");
    sql.run(
        "insert into r values (1, 'a')",
        "create table r2 (v text, id int primary key)",
        "alter table r attach partition r2 for values from (10) to (20)",
        "update r set id = 11",
        "truncate r1",
        "drop table r1",
        "truncate r");

    assertThat(readAll()).containsExactly("I r N(1,a)", "D r K(1,); I r N(11,a)", "T r");
  }

  @Test
  void moreTablesThanAShardWatchesAreFollowed() throws SQLException {
    sql.run(
        IntStream.range(0, 1_001)
            .mapToObj("create table t%d (id int primary key, v int unique)"::formatted)
            .collect(Collectors.joining(";")));
    publishSchema();
    sql.run("insert into t0 values (1, 1); insert into t1000 values (2, 2)");

    assertThat(readAll()).containsExactly("I t0 N(1,1); I t1000 N(2,2)");
    sql.run("drop schema %s cascade".formatted(name));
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
