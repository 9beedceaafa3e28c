package io.halcyon.sql.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statistics of tables that are too large to be read in full.
@Tag("slow")
class AnalyzeSampleTest {
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void tables() {
    String columns = "day int, pair int, cycle int, scattered int, kind text, rare int";
    SQL.run(
        "create table events (id int primary key, %s) partition by range (id)".formatted(columns));
    SQL.run("create table small partition of events for values from (0) to (130000)");
    SQL.run("create table large (%s, id int primary key)".formatted(columns));
    SQL.run("alter table events attach partition large for values from (130000) to (390000)");
    SQL.run(
        """
        insert into events select i, i / 100, i / 4, i % 64, i::bigint * i % 1000003 % 20000,
          case when i % 10 < 7 then 'usual' when i % 10 < 9 then 'k' || i % 50 end,
          case when i::bigint * i % 999983 % 10 = 0 then i else 0 end
        from generate_series(0, 389999) i
        """);
  }

  @BeforeEach
  void reset() {
    SQL.storage.sampledShards = 1;
  }

  private static double rows(String query) {
    return Double.parseDouble(
        SQL.run("explain " + query).getFirst().replaceAll(".* rows=(\\d+) .*", "$1"));
  }

  private static double distinct(String table, String column) {
    return Double.parseDouble(
        SQL.run(
                ("select case when n_distinct < 0 then -n_distinct * reltuples else n_distinct end"
                        + " from pg_stats, pg_class where relname = tablename"
                        + " and tablename = '%s' and attname = '%s'")
                    .formatted(table, column))
            .getFirst());
  }

  @Test
  void twiceTheRowsCostNoMoreReads() {
    for (String table : new String[] {"small", "large"}) {
      InMemoryStorage.Counts counts = SQL.storage.count();

      SQL.run("analyze " + table);

      assertThat(counts.rowsEvaluated).isBetween(70_000L, 80_000L);
      assertThat(counts.rowsRead).isBetween(15_000L, 31_000L);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 12})
  void estimatesHoldForColumnsThatFollowTheKeyAndForOthers(int shards) {
    SQL.storage.sampledShards = shards;

    SQL.run("analyze large");

    assertThat(rows("select * from large")).isCloseTo(260_000, withinPercentage(1));
    assertThat(distinct("large", "id")).isCloseTo(260_000, withinPercentage(5));
    assertThat(distinct("large", "day")).isCloseTo(2_600, withinPercentage(30));
    assertThat(distinct("large", "pair")).isCloseTo(65_000, withinPercentage(80));
    assertThat(distinct("large", "cycle")).isEqualTo(64);
    assertThat(distinct("large", "scattered")).isCloseTo(20_000, withinPercentage(15));
    assertThat(rows("select * from large where id < 156000"))
        .isCloseTo(26_000, withinPercentage(5));
    assertThat(rows("select * from large where day = 2000")).isBetween(50.0, 200.0);
    assertThat(rows("select * from large where cycle = 0")).isCloseTo(4_062, withinPercentage(20));
    assertThat(rows("select * from large where kind = 'usual'"))
        .isCloseTo(182_000, withinPercentage(3));
    assertThat(rows("select * from large where kind is null"))
        .isCloseTo(26_000, withinPercentage(8));
    assertThat(rows("select * from large where rare = 0")).isCloseTo(234_000, withinPercentage(3));
  }

  @Test
  void partitionsContributeByTheirSizes() {
    SQL.run("analyze events");

    assertThat(SQL.run("select reltuples::int / 1000 from pg_class where relname = 'events'"))
        .containsAnyOf("389", "390");
    assertThat(distinct("events", "day")).isCloseTo(3_900, withinPercentage(30));
    String median =
        SQL.run(
                "select (histogram_bounds::text::int[])[51] from pg_stats"
                    + " where tablename = 'events' and attname = 'id'")
            .getFirst();
    assertThat(Integer.parseInt(median)).isCloseTo(195_000, withinPercentage(3));
  }
}
