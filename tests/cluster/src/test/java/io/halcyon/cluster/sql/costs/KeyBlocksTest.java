package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Key blocks on several shards. `dense` has the keys from -4,096 to 4,095.
@Timeout(600)
@Tag("slow")
class KeyBlocksTest {
  /// The first keys of the reads are this far apart, so that they cover the blocks and the offsets
  /// within a block evenly.
  private static final int STRIDE = 248;

  private static final int READS = 32;

  private static final List<String> LEVELS =
      List.of("", "read committed", "repeatable read", "serializable");

  private static TestCluster start(int shards) throws Exception {
    var cluster = TestCluster.ofShards(shards).start();
    try (Connection sql = cluster.connect()) {
      run(
          sql,
          "alter database halcyon set default_table_placement = spread",
          "set default_table_placement = spread",
          "create table dense (id bigint primary key, v int)",
          "create table sparse (id bigint primary key, v int)",
          "insert into dense select i, i from generate_series(-4096, 4095) i",
          "insert into sparse select i * 1000003::bigint, i from generate_series(0, 999) i");
    }
    return cluster;
  }

  @Test
  void onNineShards() throws Exception {
    try (TestCluster cluster = start(9)) {
      assertCounts(cluster, 9);
    }
  }

  private static void assertCounts(TestCluster cluster, int shards) throws Exception {
    Costs costs = cluster.costs();
    try (Connection sql = cluster.connect("prepareThreshold=1")) {
      for (String level : LEVELS) {
        for (boolean prepared : List.of(true, false)) {
          var reads = new Reads(costs, sql, level, prepared);
          reads.assertMean(1.2, 20, "dense where id > ? order by id limit 20", i -> from(i));
          reads.assertMean(1.2, 20, "dense where id < ? order by id desc limit 20", i -> from(i));
          for (String order : List.of("", " order by id desc")) {
            reads.assertMean(1.5, 100, "dense where id between ? and ? + 99" + order, i -> from(i));
          }
        }
      }
      var reads = new Reads(costs, sql, "", true);
      String page = "sparse where id >= ? order by id limit 20";
      reads.assertMean(shards + 1.3, 20, page, i -> i * 1_000_003L);
      for (String order : List.of("asc", "desc")) {
        String first = "select v from dense order by id %s limit 100".formatted(order);
        assertThat(costs.measure(() -> rows(sql, first)).requests()).isEqualTo(shards);
      }

      run(sql, "analyze");
      reads.assertMean(1.2, 20, "dense where id > ? order by id limit 20", i -> from(i));
      assertThat(reads.mean(20, page, i -> i * 1_000_003L))
          .as("once statistics show that the keys are sparse")
          .isEqualTo(shards);
    }
  }

  private static long from(int read) {
    return -3_997 + read * (long) STRIDE;
  }

  /// @param level empty for autocommit
  private record Reads(Costs costs, Connection sql, String level, boolean prepared) {
    void assertMean(double max, int rows, String from, IntFunction<Long> key) throws Exception {
      assertThat(mean(rows, from, key)).as("%s, %s, %s", from, level, prepared).isBetween(1.0, max);
    }

    double mean(int rows, String from, IntFunction<Long> key) throws Exception {
      Costs.Cost cost =
          costs.measure(() -> {
            for (int i = 0; i < READS; i++) {
              assertThat(read("select v from " + from, key.apply(i))).hasSize(rows);
            }
          });
      return (double) cost.requests() / READS;
    }

    private List<String> read(String query, long value) throws SQLException {
      if (!level.isEmpty()) {
        run(sql, "begin isolation level " + level);
      }
      List<String> found;
      if (prepared) {
        try (PreparedStatement statement = sql.prepareStatement(query)) {
          for (int i = 1; i <= query.chars().filter(c -> c == '?').count(); i++) {
            statement.setLong(i, value);
          }
          found = rows(statement.executeQuery(), ",");
        }
      } else {
        found = rows(sql, query.replace("?", Long.toString(value)));
      }
      if (!level.isEmpty()) {
        run(sql, "commit");
      }
      return found;
    }
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class OnThreeShards {
    private TestCluster cluster;
    private Connection sql;
    private Connection other;

    @BeforeAll
    void startCluster() throws Exception {
      cluster = start(3);
      sql = cluster.connect();
      other = cluster.connect();
    }

    @AfterAll
    void stop() throws SQLException {
      sql.close();
      other.close();
      cluster.close();
    }

    @Test
    void pagesAndRangesAskFewShards() throws Exception {
      assertCounts(cluster, 3);
    }

    @Test
    void aPhantomFailsASerializableCommitExactlyAsWithoutBlocks() throws SQLException {
      run(sql, "create table audit (n int)");
      for (String table : List.of("blocked", "plain")) {
        run(
            sql,
            "create table %s (id int primary key) with (key_blocks = %s)"
                .formatted(table, table.equals("blocked")),
            "insert into %s values (250), (252), (254), (1500), (1502), (90000)".formatted(table));
      }
      List<Integer> phantoms = List.of(-9, 251, 255, 256, 700, 1_501, 1_503, 5_000, 99_999);
      for (String read :
          List.of(
              "id >= 250 order by id limit 4",
              "id >= 250 order by id limit 20",
              "id <= 1502 order by id desc limit 3",
              "id between 253 and 800")) {
        assertThat(conflicting("blocked", read, phantoms))
            .as(read)
            .contains(256, 700)
            .hasSizeLessThan(phantoms.size())
            .isEqualTo(conflicting("plain", read, phantoms));
      }
    }

    private List<Integer> conflicting(String table, String read, List<Integer> phantoms)
        throws SQLException {
      List<Integer> conflicting = new ArrayList<>();
      for (int phantom : phantoms) {
        run(sql, "begin isolation level serializable");
        rows(sql, "select id from %s where %s".formatted(table, read));
        run(
            other,
            "begin isolation level serializable",
            "select * from audit",
            "insert into %s values (%d)".formatted(table, phantom),
            "commit");
        try {
          run(sql, "insert into audit values (1)", "commit");
        } catch (SQLException e) {
          assertThat(e.getSQLState()).isEqualTo("40001");
          conflicting.add(phantom);
          run(sql, "rollback");
        }
        run(other, "delete from %s where id = %d".formatted(table, phantom));
      }
      return conflicting;
    }

    @Test
    void shardsJoinOnlyTablesWithEqualBlocks() throws SQLException {
      List<String> definitions =
          List.of(
              "(id bigint primary key, v int)",
              "(id int primary key, v int)",
              "(id bigint primary key, v int) with (key_blocks = off)",
              "(id bigint, v int, primary key (id, v))");
      for (int i = 0; i < definitions.size(); i++) {
        run(
            sql,
            "create table side%d %s".formatted(i, definitions.get(i)),
            "insert into side%d table dense".formatted(i),
            "analyze dense, side" + i);
        String join =
            "select count(*), sum(abs(d.v + s.v)) from dense d join side%d s using (id)"
                .formatted(i);

        assertThat(rows(sql, join, ",")).containsExactly("8192,33554432");
        assertThat(String.join("\n", rows(sql, "explain " + join)).contains("Colocated"))
            .as(definitions.get(i))
            .isEqualTo(i == 0);
        run(sql, "begin", "delete from side%d where id between 1 and 300".formatted(i));
        assertThat(rows(sql, join, ",")).containsExactly("7892,33464132");
        run(sql, "rollback");
      }
    }

    @Test
    void pagesSeeOwnWritesAndSkipLockedRowsAcrossBlocks() throws SQLException {
      String next = "select id from dense where id >= 254 order by id limit 3";
      run(sql, "begin");
      run(other, "begin");
      assertThat(rows(sql, next + " for update")).containsExactly("254", "255", "256");
      assertThat(rows(other, next + " for update skip locked"))
          .containsExactly("257", "258", "259");
      Jdbc.failsWith("55P03", () -> rows(other, next + " for update nowait"));
      run(other, "rollback");

      run(sql, "delete from dense where id between 255 and 1100");
      run(sql, "update dense set id = 600 where id = -1");
      assertThat(rows(sql, next)).containsExactly("254", "600", "1101");
      assertThat(rows(sql, "select id from dense where id < 1101 order by id desc limit 2"))
          .containsExactly("600", "254");
      run(sql, "rollback");
    }

    @Test
    void anUpdateByKeyIsStillOneRequestAndALocalIndexStillBringsItsRows() throws Exception {
      run(
          sql,
          "create table counters (id int primary key, k int, n int)",
          "insert into counters select i, i, 0 from generate_series(1, 600) i",
          "create index on counters (k) with (local)");
      Costs costs = cluster.costs();
      assertThat(
              costs
                  .measure(() -> run(sql, "update counters set n = n + 1 where id = 300"))
                  .requests())
          .isOne();
      String query = "select n > 0 from counters where k = 300";
      assertThat(
              costs.measure(() -> assertThat(rows(sql, query)).containsExactly("t")).roundTrips())
          .isOne();
    }

    @Test
    void aRewriteAndABackfillKeepConcurrentWrites() throws Exception {
      run(
          sql,
          "create table busy (id bigint primary key, v int) with (key_blocks = off)",
          "insert into busy select id, 0 from dense");
      var done = new AtomicBoolean();
      var writer =
          new FutureTask<>(() -> {
            int writes = 0;
            for (; !done.get(); writes++) {
              run(other, "update busy set v = v + 1 where id = " + from(writes % READS));
            }
            return writes;
          });
      Thread.ofVirtual().start(writer);
      try {
        run(
            sql,
            "alter table busy set (key_blocks = on)",
            "create index on busy (id desc) include (v)");
      } finally {
        done.set(true);
      }
      int writes = writer.get();

      for (String order : List.of("id", "id desc")) {
        String all = "select v from busy order by %s limit 9000".formatted(order);
        assertThat(rows(sql, "select count(*), sum(v) from (%s) b".formatted(all), ","))
            .containsExactly("8192," + writes);
      }
      Costs costs = cluster.costs();
      new Reads(costs, sql, "", true)
          .assertMean(1.2, 20, "busy where id < ? order by id desc limit 20", i -> from(i));
    }

    @Test
    void partitionsAndOutOfLineValuesAreReadAcrossBlocks() throws SQLException {
      run(
          sql,
          "create table parted (id int primary key, v text) partition by range (id)",
          "create table low partition of parted for values from (minvalue) to (260)",
          "create table high partition of parted default",
          "insert into parted select i, 'v' from generate_series(1, 600) i",
          "update parted set v = repeat('x', 1100000) where id = 256",
          "update parted set id = 1000 where id = 257");

      assertThat(
              rows(sql, "select id, length(v) from parted where id > 254 order by id limit 5", ":"))
          .containsExactly("255:1", "256:1100000", "258:1", "259:1", "260:1");
      assertThat(rows(sql, "select id from parted where id < 2000 order by id desc limit 2"))
          .containsExactly("1000", "600");
    }
  }
}
