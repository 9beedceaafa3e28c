package io.halcyon.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.FileSearch;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Searches the files of a node outside a tablespace for pinned keys and values. That node has a
/// replica of the one unpinned shard, and so gets whatever leaves the tablespace.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ResidencyIT {
  private static final int OUTSIDE = 1;
  private static final int INSIDE = 2;

  private static EmbeddedCluster cluster;
  private static Connection connection;

  @BeforeAll
  static void start() throws Exception {
    Iterator<String> regions = List.of("us", "eu", "eu", "eu").iterator();
    cluster =
        Halcyon.cluster(4)
            .shards(1)
            .spreadTables()
            .nodeSettings(config -> config.withLabels(Map.of("region", regions.next())))
            .start();
    connection = Jdbc.connect(cluster);
    run("create tablespace eu with (labels = 'region=eu'); create table log (entry text)");
    awaitOutside("the-first-entry");
  }

  @AfterAll
  static void stop() throws SQLException {
    connection.close();
    cluster.close();
  }

  /// Runs statements one by one, and returns the first column of the last.
  private static String run(String statements) throws SQLException {
    List<String> cells = List.of();
    for (String sql : statements.split(";", -1)) {
      cells = Jdbc.firstColumn(connection, sql);
    }
    return String.join("\n", cells);
  }

  private static List<Path> files(int node, String marker) {
    return FileSearch.filesContaining(cluster.node(node).config().data(), marker);
  }

  /// Returns when the outside node has all earlier writes of the unpinned shard.
  private static void awaitOutside(String entry) throws SQLException {
    run("insert into log values ('" + entry + "')");
    Eventually.holds("the outside node has " + entry, () -> !files(OUTSIDE, entry).isEmpty());
  }

  /// JSON has keys in Base64, at any of three alignments, and messages have them in hex.
  private static void assertOnlyInside(String marker) {
    byte[] bytes = marker.getBytes(StandardCharsets.UTF_8);
    List<String> forms = new ArrayList<>(List.of(marker, HexFormat.of().formatHex(bytes)));
    for (int from = 0; from < 3; from++) {
      forms.add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, from, from + 9)));
    }
    forms.forEach(form -> assertThat(files(OUTSIDE, form)).as(form).isEmpty());
    Eventually.holds("the tablespace has the rows", () -> !files(INSIDE, marker).isEmpty());
  }

  @Test
  void pinnedKeysAndValuesReachNoOtherNode() throws SQLException {
    String marker = "Zq7pinnedXw4";
    run(
        """
        create extension vector;
        begin;
        create table t (k text primary key, v text, e vector(2)) tablespace eu;
        insert into t select '@' || i, '@' || i % 3 || md5((i % 50)::text), array[i % 70, i / 70]::vector
          from generate_series(1, 5100) i;
        commit;
        set job_rows_per_second = 3000;
        create index on t (v);
        reset job_rows_per_second;
        create index on t using ivfflat (e) with (lists = 4);
        create table plain (k text primary key, v text) tablespace eu;
        insert into plain values ('@', '@');
        update plain set v = v || '@' where k = '@' returning k, v;
        update plain set k = '@moved', v = repeat(v, 50000);
        begin;
        select k from t where k = '@1' for update;
        insert into log values ('anchored at a pinned row');
        update t set v = '@' where k = '@1';
        commit;
        create materialized view m as select k from t where k like '%77';
        refresh materialized view m;
        analyze
        """
            .replace("@", marker));
    assertThatThrownBy(() -> run("create unique index on t (v)")).hasMessageContaining(marker);
    assertThat(run("select histogram_bounds from pg_stats where tablename = 't'")).contains(marker);
    assertThat(run("select k from t order by e <-> '[5,0]' limit 1")).isEqualTo(marker + 5);
    awaitOutside("the-last-entry");
    assertOnlyInside(marker);
  }

  @Test
  void tablesOfDifferentTablespacesAreNotJoinedOnTheirShards() throws SQLException {
    run(
        """
        begin;
        create table a (id int primary key) tablespace eu;
        create table b (id int primary key) tablespace eu;
        insert into a select generate_series(1, 12000);
        insert into b table a;
        commit;
        analyze a, b
        """);
    String join = "select count(*) from a join b using (id)";
    assertThat(run("explain " + join)).contains("Colocated");
    assertThat(run(join)).isEqualTo("12000");
    assertThat(run("alter table b set tablespace pg_default; analyze b;" + join))
        .isEqualTo("12000");
  }

  /// First, because an erasure would wait for the draft of a failed job to expire.
  @Order(1)
  @Test
  void movedRowsLeaveTheOtherNodesWithAnErasure() throws Exception {
    String marker = "Yk3movedVb8Rt";
    run(
        """
        create table p (k text primary key, v text) partition by hash (k);
        create table p0 partition of p for values with (modulus 1, remainder 0);
        create index on p (v);
        insert into p select '@' || i, '@' from generate_series(1, 100) i;
        analyze p
        """
            .replace("@", marker));
    Eventually.holds("the rows are outside", () -> !files(OUTSIDE, marker).isEmpty());
    run("alter table p set tablespace eu; analyze p");
    Erasures.erase(cluster);
    assertOnlyInside(marker);
    assertThat(run("select count(*) from p")).isEqualTo("100");
    assertThat(run("select status from halcyon_jobs where table_name = 'p0'"))
        .isEqualTo("succeeded");
  }

  @Test
  void aRuleWithTooFewNodesIsRefused() {
    for (String sql : List.of("create tablespace us with", "alter tablespace eu set")) {
      assertThatThrownBy(() -> run(sql + " (labels = 'region=us')"))
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("22023"));
    }
  }
}
