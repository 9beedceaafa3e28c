package io.halcyon.sql.engine.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AnalyzeTest {
  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void tables() {
    sql.run("create table events (id int primary key, kind text, at int, note json)");
    sql.run("create index events_kind on events (kind)");
    sql.run(
        "insert into events select i, case when i % 100 = 0 then 'rare' else 'usual' end,"
            + " case when i % 4 = 0 then null else i end, null::json from generate_series(1, 2000) i");
  }

  /// Returns the top of a plan with its row estimate alone.
  private String first(String query) {
    return sql.run("explain " + query).getFirst().replaceAll("cost=\\S+ | width=\\d+", "");
  }

  private long rows(String query) {
    return Long.parseLong(first(query).replaceAll(".*\\(rows=(\\d+)\\)", "$1"));
  }

  @Test
  void rowsAreCounted() {
    assertThat(first("select * from events")).isEqualTo("Seq Scan on events  (rows=1000)");
    sql.run("analyze events");
    assertThat(first("select * from events")).isEqualTo("Seq Scan on events  (rows=2000)");
    assertThat(sql.run("select reltuples from pg_class where relname = 'events'"))
        .containsExactly("2000");
    sql.run("delete from events where id > 500");
    sql.run("analyze");
    assertThat(first("select * from events")).isEqualTo("Seq Scan on events  (rows=500)");
  }

  @Test
  void whatHasChangedMuchIsAnalyzedWithoutBeingAsked() {
    assertThat(sql.maintenance().analyzeChanged()).isEqualTo(1);
    assertThat(first("select * from events")).isEqualTo("Seq Scan on events  (rows=2000)");
    sql.run("delete from events where id > 1800");
    assertThat(sql.maintenance().analyzeChanged()).isZero();
    sql.run("delete from events where id > 1700");
    assertThat(sql.maintenance().analyzeChanged()).isEqualTo(1);
    assertThat(first("select * from events")).isEqualTo("Seq Scan on events  (rows=1700)");
  }

  /// Returns the analyses of some minutes, in each of which every router modifies the same rows.
  private int analysesOfRouters(int count, int minutes, int rows) {
    RandomGenerator random = Randomness.seeded(1);
    List<EngineRunner> routers =
        Stream.generate(() -> sql.oneOfRouters(count, random)).limit(count).toList();
    routers.forEach(router -> router.statistics().read());
    int analyses = 0;
    for (int minute = 0; minute < minutes; minute++) {
      for (EngineRunner router : routers) {
        router.run("update counters set n = n + 1 where id <= " + rows);
        analyses += router.maintenance().analyzeChanged();
      }
    }
    return analyses;
  }

  @Test
  void manyRoutersAnalyzeATableNeitherLateNorEachForItself() {
    sql.run("create table counters (id int primary key, n int)");
    sql.run("insert into counters select generate_series(1, 5000), 0");
    sql.run("analyze counters");

    // The threshold is 550 rows. No router reaches it, but together they do five times.
    assertThat(analysesOfRouters(50, 1, 55)).isBetween(1, 5);
    assertThat(analysesOfRouters(10, 2, 600)).as("all reach it every minute").isBetween(1, 3);
  }

  @Test
  void aDroppedTableIsForgotten() {
    sql.run("analyze events");
    sql.run("delete from events where id > 1000");
    sql.run("drop table events");

    assertThat(sql.maintenance().analyzeChanged()).isZero();

    assertThat(sql.statistics().all()).isEmpty();
  }

  @Test
  void uncommittedAndTemporaryTablesHaveNoStatisticsToLose() {
    sql.run("analyze events");
    Set<Long> stored = sql.statistics().all().keySet();
    Runnable review =
        () -> {
          sql.statistics().read();
          assertThat(sql.statistics().all()).containsOnlyKeys(stored);
          assertThat(sql.maintenance().analyzeChanged()).isZero();
          assertThat(sql.statistics().all()).containsOnlyKeys(stored);
        };

    sql.run("create temp table scratch as select generate_series(1, 100) n");
    sql.block("analyze scratch", "analyze");
    review.run();
    sql.block(
        review,
        "create table made as select 1 n",
        "analyze made",
        "savepoint",
        "drop table events",
        "meanwhile",
        "rollback to");

    assertThat(sql.maintenance().analyzeChanged()).isEqualTo(1);
    assertThat(rows("select * from made")).isEqualTo(1);
    assertThat(rows("select * from events")).isEqualTo(2000);
  }

  @Test
  void aTableThatIsNewToARouterIsNotTakenForADroppedOne() {
    EngineRunner other = sql.oneOfRouters(2, Randomness.seeded(1));
    assertThat(other.maintenance().analyzeChanged()).isZero();
    sql.run("create database elsewhere");
    EngineRunner elsewhere = sql.in("elsewhere");
    elsewhere.run("create table made as select 1 n");
    elsewhere.run("analyze made");

    assertThat(other.maintenance().analyzeChanged()).isZero();

    assertThat(other.statistics().all()).hasSize(1);
  }

  @Test
  void analyzeOfAllColumnsIsNotRepeatedInTheBackground() {
    sql.run("analyze events");
    assertThat(sql.maintenance().analyzeChanged()).isZero();
    sql.run("delete from events where id > 1000");
    sql.run("analyze events (id)");
    assertThat(sql.maintenance().analyzeChanged()).isOne();
  }

  @Test
  void anIndexIsUsedForWhatIsRareOnly() {
    String rare = "select * from events where kind = 'rare'";
    String usual = "select * from events where kind = 'usual'";
    assertThat(first(usual)).startsWith("Index Scan using events_kind on events");
    sql.run("analyze events");
    assertThat(first(rare)).isEqualTo("Index Scan using events_kind on events  (rows=20)");
    assertThat(first(usual)).isEqualTo("Seq Scan on events  (rows=1980)");
  }

  @Test
  void sharesComeFromTheValues() {
    sql.run("analyze events");
    assertThat(first("select * from events where at is null")).endsWith("(rows=500)");
    assertThat(rows("select * from events where id <= 500")).isBetween(495L, 505L);
    assertThat(rows("select * from events where id > 1500")).isBetween(495L, 505L);
    assertThat(rows("select * from events where id > 400 and id <= 600")).isBetween(195L, 205L);
    assertThat(first("select * from events where id > 5000")).endsWith("(rows=1)");
    assertThat(first("select * from events where kind in ('rare', 'usual')"))
        .endsWith("(rows=2000)");
  }

  @Test
  void theSmallerOfTwoTablesIsLookedUpFrom() {
    sql.run("create table few (event int primary key)");
    sql.run("insert into few values (3), (5)");
    sql.run("analyze");
    assertThat(sql.run("explain select * from events join few on events.id = few.event"))
        .anyMatch(line -> line.matches(".*Seq Scan on few .* rows=2 .*"))
        .anyMatch(line -> line.contains("Index Scan using events_pkey on events"));
  }

  @Test
  void columnsMayBeNamed() {
    sql.run("analyze events (id)");
    assertThat(rows("select * from events where id <= 500")).isBetween(495L, 505L);
    assertThat(first("select * from events where at is null")).endsWith("(rows=10)");
  }

  @Test
  void anotherEngineReadsWhatWasFound() {
    sql.run("analyze events");
    EngineRunner other = new EngineRunner(sql.storage);
    other.run("analyze events (id)");
    assertThat(other.run("explain select * from events where at is null").getFirst())
        .contains(" rows=500 ");
  }

  @Test
  void theFirstCatalogQueryOfANewEngineShowsTheStoredStatistics() {
    sql.run("analyze events");

    assertThat(
            new EngineRunner(sql.storage)
                .run("select reltuples from pg_class where relname = 'events'"))
        .containsExactly("2000");
    assertThat(
            new EngineRunner(sql.storage)
                .run("select null_frac from pg_stats where attname = 'at'"))
        .containsExactly("0.25");
  }

  @Test
  void whatIsGoneIsForgotten() {
    sql.run("analyze");
    sql.run("drop table events");
    sql.run("create table later (id int)");
    sql.run("analyze");
    assertThat(first("select * from later")).isEqualTo("Seq Scan on later  (rows=1)");
  }

  @Test
  void itDoesNotMakeOthersLose() {
    EngineRunner other = new EngineRunner(sql.storage);
    sql.block("insert into events values (3000, 'rare', 1, null)");
    other.run("analyze");
    assertThat(sql.run("select count(*) from events")).containsExactly("2001");
  }

  @Test
  void whatCannotBeAnalyzedIsRefused() {
    refused("analyze nothing", "42P01");
    refused("analyze events (nothing)", "42703");
    refused("analyze events (id, id)", "42701");
    refused("analyze (nonsense) events", "42601");
    refused("analyze (skip_locked) events", "0A000");
    sql.run("create view seen as select * from events");
    refused("analyze seen", "42809");
  }

  @Test
  void whatAMigrationHasWrittenIsAnalyzedAfterItsCommit() {
    sql.run("analyze");
    var _ = sql.maintenance().analyzeChanged();
    sql.block("delete from events where id = 1", "analyze events");
    sql.block("create table made as select 1 n", "analyze made");
    sql.block("create temp table scratch (n int)", "analyze scratch");
    assertThat(first("select * from events")).endsWith("(rows=2000)");

    assertThat(sql.maintenance().analyzeChanged()).isEqualTo(2);

    assertThat(first("select * from events")).endsWith("(rows=1999)");
    assertThat(first("select * from made")).endsWith("(rows=1)");
  }

  private void refused(String statement, String sqlState) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
  }
}
