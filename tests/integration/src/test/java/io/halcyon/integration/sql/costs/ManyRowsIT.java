package io.halcyon.integration.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Rows that are loaded beside transactions, and read by the shards themselves, on real shards.
@Tag("release")
class ManyRowsIT {
  private static final int ROWS = 30_000;

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(3).shards(3).spreadTables().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static List<String> ask(Connection connection, String sql) throws SQLException {
    return Jdbc.rowsIfAny(connection, sql, ",");
  }

  @Test
  void rowsThatAreTooLargeToBeReadTogetherAreReadInParts() throws SQLException {
    try (Connection connection = Jdbc.connect(cluster)) {
      ask(connection, "create table large (id int primary key, k int, t text)");
      ask(connection, "create index on large (k)");
      ask(connection, "insert into large select i, 0, '' from generate_series(1, 700) i");
      for (int from = 701; from < 760; from += 10) {
        ask(
            connection,
            "insert into large select i, 1, repeat('x', 1000000) from generate_series(%d, %d) i"
                .formatted(from, from + 9));
      }
      for (String rows :
          List.of(
              "large",
              "(select * from large where k = 1) x",
              "(select * from large where k = 1 for update) x",
              "(select * from large where id = any(array(select generate_series(701, 760)))"
                  + " for share skip locked) x")) {
        assertThat(
                ask(connection, "select sum(length(t || random()::text) / 1000000) from " + rows))
            .as(rows)
            .containsExactly("60");
      }
    }
  }

  /// Gives rows `i, i % 100, i % 1000`, and does something half-way.
  private static final class Rows extends InputStream {
    private final int rows;
    private final Runnable halfWay;
    private byte[] line = new byte[0];
    private int at;
    private int row;

    Rows(int rows, Runnable halfWay) {
      this.rows = rows;
      this.halfWay = halfWay;
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0];
    }

    @Override
    public int read(byte[] into, int offset, int length) {
      if (at == line.length) {
        if (row == rows) {
          return -1;
        }
        row++;
        if (row == rows / 2) {
          halfWay.run();
        }
        line = (row + "\t" + row % 100 + "\t" + row % 1000 + "\n").getBytes(StandardCharsets.UTF_8);
        at = 0;
      }
      int bytes = Math.min(length, line.length - at);
      System.arraycopy(line, at, into, offset, bytes);
      at += bytes;
      return bytes;
    }
  }

  private static void load(Connection connection, String table, Runnable halfWay) throws Exception {
    connection.setAutoCommit(false);
    ask(connection, "create table " + table + " (id int primary key, part int, n int)");
    assertThat(copy(connection, table, new Rows(ROWS, halfWay))).isEqualTo(ROWS);
  }

  private static long copy(Connection connection, String table, Rows rows) throws Exception {
    return connection
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("copy " + table + " from stdin", rows);
  }

  @ParameterizedTest
  @ValueSource(ints = {Connection.TRANSACTION_SERIALIZABLE, Connection.TRANSACTION_READ_COMMITTED})
  void theStepsOfAMigrationSeeWhatEarlierOnesHaveLoaded(int isolation) throws Exception {
    try (Connection connection = Jdbc.connect(cluster)) {
      connection.setTransactionIsolation(isolation);
      ask(
          connection,
          "create table steps as select i a, i b from generate_series(1, 6000) i; create index on steps (a)");
      ask(connection, "alter table steps alter a type text, alter b type text");
      assertThat(ask(connection, "select b from steps where a = '5999'")).containsExactly("5999");
      ask(connection, "drop table steps");
    }
  }

  /// Shards skip its own writes; the whole range counts as read.
  @Test
  void aWritingTransactionAggregatesALargeTableAndFailsIfTheTableChanges() throws Exception {
    try (Connection connection = Jdbc.connect(cluster);
        Connection other = Jdbc.connect(cluster)) {
      load(connection, "summed", () -> {});
      connection.commit();
      ask(connection, "delete from summed where id in (7000, 20000)");
      ask(connection, "update summed set part = part + 5 where id = 14000");
      ask(connection, "insert into summed values (40000, 1, 1)");

      assertThat(ask(connection, "select count(*), sum(part) from summed"))
          .containsExactly("29999,1485006");
      assertThat(ask(connection, "select id from summed where part + n = 5 order by id limit 1"))
          .containsExactly("14000");
      ask(connection, "select sum(n) from summed");

      // Each reads what the other writes.
      ask(other, "update summed set n = (select n from summed where id = 14000) where id = 17500");
      assertThatThrownBy(connection::commit).hasFieldOrPropertyWithValue("SQLState", "40001");
      ask(other, "drop table summed");
    }
  }

  @Test
  void aBulkLoadIntoAnEmptyTableKeepsConcurrentInserts() throws Exception {
    int many = 101_500;
    try (Connection connection = Jdbc.connect(cluster);
        Connection other = Jdbc.connect(cluster)) {
      ask(connection, "create table dumped (id int primary key, part int, n int)");
      connection.setAutoCommit(false);
      copy(connection, "dumped", new Rows(many, () -> {}));
      ask(other, "insert into dumped values (0, 0, 0)");
      connection.commit();
      assertThat(ask(other, "select count(*), min(id) from dumped"))
          .containsExactly((many + 1) + ",0");
      ask(other, "truncate dumped");

      connection.setAutoCommit(true);
      copy(connection, "dumped", new Rows(many, () -> {}));
      assertThat(ask(other, "select count(*) from dumped")).containsExactly("" + many);
    }
  }

  @Test
  void tablesAndIndexesReportTheirSize() throws Exception {
    try (Connection connection = Jdbc.connect(cluster)) {
      ask(connection, "create table sized (id int primary key, noise text)");
      // Two megabytes, which compress to half.
      ask(
          connection,
          "insert into sized select i, (select string_agg(md5(i || '/' || j), '')"
              + " from generate_series(1, 10) j) from generate_series(1, 6000) i");
      ask(connection, "create index sized_noise on sized (noise); create table tiny (id int)");
      String sizes =
          """
          select pg_table_size('sized') between 500000 and 8000000,
            pg_relation_size('sized_noise') between 500000 and 8000000,
            pg_total_relation_size('sized') > pg_indexes_size('sized'),
            pg_database_size(current_database()) > pg_table_size('sized'),
            pg_table_size('tiny') < 100000, pg_relation_size('sized_pkey'),
            pg_relation_size('sized', 'fsm'), pg_table_size('pg_class'), pg_table_size(1) is null
          """;
      assertThat(ask(connection, sizes)).containsExactly("t,t,t,t,t,0,0,0,t");
      // As psql's \l+ asks.
      assertThat(
              ask(
                  connection,
                  "select spcname, pg_database_size(d.oid) > 0 from pg_database d"
                      + " join pg_tablespace t on dattablespace = t.oid"))
          .containsExactly("pg_default,t");
      ask(connection, "drop table sized, tiny");
    }
  }

  @Test
  void aTableAndItsLoadedRowsAppearAtomically() throws Exception {
    try (Connection connection = Jdbc.connect(cluster);
        Connection other = Jdbc.connect(cluster)) {
      load(connection, "loaded", () -> {});
      assertThat(ask(connection, "select count(*), sum(n) from loaded"))
          .containsExactly("30000,14985000");
      ask(connection, "create index loaded_part on loaded (part)");
      assertThat(ask(connection, "select count(*) from loaded where part = 7"))
          .containsExactly("300");
      assertThat(ask(other, "select count(*) from pg_class where relname = 'loaded'"))
          .containsExactly("0");
      connection.commit();
      assertThat(
              ask(
                  other,
                  "select part, count(*), max(id) from loaded group by part having part < 2"
                      + " order by 1"))
          .containsExactly("0,300,30000", "1,300,29901");
      ask(other, "update loaded set part = 1000 where part = 7 and id < 1000");
      assertThat(ask(other, "select count(*) from loaded where part = 7")).containsExactly("290");
    }
  }

  @Test
  void aRouterWithLittleMemorySpillsToDisk() throws Exception {
    try (Connection connection = Jdbc.connect(cluster)) {
      load(connection, "wide", () -> {});
      connection.commit();
    }
    SqlConfig usual = SqlConfig.DEFAULT;
    RouterConfig config =
        RouterConfig.DEFAULT
            .withContacts(
                cluster.ports().nodes().stream().map(node -> "127.0.0.1:" + node.rpc()).toList())
            .withListen(new ListenConfig("127.0.0.1", 0, 0, 0))
            .withSql(
                new SqlConfig(
                    usual.sessionsMax(),
                    1 << 20,
                    usual.memoryBytesMax(),
                    null,
                    usual.spillBytesMax(),
                    usual.catalogLease(),
                    usual.jobLease(),
                    usual.statistics(),
                    usual.defaultIsolation(),
                    usual.spread(),
                    usual.replication()));
    try (Router small = Router.start(config);
        Connection connection = Jdbc.connect(small.postgresAddress())) {
      String sorted = "select n, id from wide order by n, id";
      assertThat(ask(connection, sorted)).hasSize(ROWS).startsWith("0,1000", "0,2000", "0,3000");
      assertThat(ask(connection, "explain analyze " + sorted))
          .anyMatch(line -> line.contains("Disk: "));
      assertThat(
              ask(
                  connection,
                  "select count(*), sum(b.n) from wide a join wide b on a.n = b.n and a.part = b.part"
                      + " and b.id <= 1000"))
          .containsExactly("30000,14985000");
    }
  }

  @Test
  void rowsLoadedWhileANodeIsKilledAreStoredOnce() throws Exception {
    try (Connection connection = Jdbc.connect(cluster)) {
      load(connection, "survivor", () -> cluster.node(2).kill());
      connection.commit();
      connection.setAutoCommit(true);
      ask(connection, "create unique index survivor_n on survivor (n, id)");
      assertThat(ask(connection, "select count(*), count(distinct id), sum(n) from survivor"))
          .containsExactly("30000,30000,14985000");
      assertThat(ask(connection, "select count(*) from survivor where n = 5"))
          .containsExactly("30");
    } finally {
      cluster.node(2).start();
    }
  }
}
