package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rows, requests and commits of everyday schema changes on a large table.
class AlterTableCostTest {
  private static final int ROWS = 5_200;

  /// A statement reads some rows of the catalog.
  private static final int CATALOG_ROWS_MAX = 60;

  /// With a write before it, a statement processes the rows in its transaction.
  private static final String AFTER_WRITE = "delete from t where id = 1; ";

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void tables() {
    sql.run(
        """
        create table p (id bigint primary key, code text unique);
        create table t (id int primary key, p int, code text, n numeric, u text not null);
        insert into p select i, 'c' || i from generate_series(1, 300) i;
        insert into t select i, 1 + i %% 300, 'c' || 1 + i %% 300, i, '' from generate_series(1, %d) i
        """
            .formatted(ROWS));
  }

  private InMemoryStorage.Counts cost(String statement) {
    InMemoryStorage.Counts counts = sql.storage.count();
    sql.run(statement);
    var _ = sql.storage.count();
    return counts;
  }

  private void assertCatalogOnly(String statement, int commits) {
    InMemoryStorage.Counts counts = cost(statement);

    assertThat(counts.rowsEvaluated).as(statement).isZero();
    assertThat(counts.rowsRead).as(statement).isLessThan(CATALOG_ROWS_MAX);
    assertThat(counts.commits).as(statement).isEqualTo(commits);
    assertThat(sql.storage.readSnapshot(LeaseStore::fences)).as(statement).isEmpty();
  }

  @Test
  void aChangeOfTheCatalogReadsNoRowsAndCommitsOneFence() {
    for (String action :
        List.of(
            "add a int",
            "add b int not null default 0",
            "add c timestamptz not null default now(), add d jsonb default '{}'::jsonb",
            "drop a",
            "alter b drop not null, alter b set default 1",
            "enable row level security")) {
      assertCatalogOnly("alter table t " + action, 2);
    }
    // A third commit allocates ids, also for the next statements.
    sql.run(
        "create type long as enum ('%s')"
            .formatted(String.join("', '", "abcdefghijklmnopqrstuvwxyz".split(""))));
    assertCatalogOnly("create type short as enum ('a')", 3);
    assertCatalogOnly("alter table t add constraint f foreign key (p) references p not valid", 2);
    assertCatalogOnly("alter table t add e int references p", 2);
    assertCatalogOnly("alter table t drop constraint f", 2);
    assertCatalogOnly("alter table t alter u set not null", 2);
    assertCatalogOnly("create database other", 2);
  }

  @Test
  void aSeriesOfChangesRarelyAllocatesIds() {
    int statements = 40;
    long commits = 0;
    for (int i = 0; i < statements / 2; i++) {
      commits += cost("create table s%d (id serial primary key)".formatted(i)).commits;
      commits += cost("truncate s" + i).commits;
    }

    assertThat(commits).isBetween(2L * statements, 2L * statements + 10);
  }

  @Test
  void spareIdsEndWithAChangeOfAnotherRouter() {
    var other = new SessionRunner(sql.storage);
    for (int i = 0; i < 6; i++) {
      (i % 3 == 2 ? other : sql).run("create table s%d (id int)".formatted(i));
      sql.run("comment on table p is '%d'".formatted(i));
    }

    assertThat(sql.run("select relname from pg_class where relname ~ '^s[0-9]$' order by oid"))
        .containsExactly("s0", "s1", "s2", "s3", "s4", "s5");
  }

  @Test
  void aChangeThatNeedsAPassIsStillAJob() {
    sql.run("create domain positive as int check (value > 0)");
    List<String> actions =
        List.of(
            "add a positive default 0",
            "add a int not null default null",
            "add a int default 0 references p",
            "add a int default 0 check (a > 0)",
            "add a int default 0 unique",
            "add a int default (random() / 0)::int",
            "drop id, add check (n < 0)",
            "drop constraint t_pkey");

    actions.forEach(action -> sql.ask("alter table t " + action));

    assertThat(sql.run("show jobs")).hasSameSizeAs(actions);
  }

  @Test
  void aShortValidationStoresNoCheckpoint() {
    // The job, the fence and the change. On a slow machine the job also reports its progress.
    long least = Long.MAX_VALUE;
    for (String column : List.of("p", "code", "n")) {
      least =
          Math.min(least, cost("alter table t alter %s set not null".formatted(column)).commits);
    }

    assertThat(least).isEqualTo(3);
    assertThat(sql.storage.readSnapshot(JobStore::runs)).isEmpty();
  }

  @Test
  void statisticsSpareTheCountOfALargeTable() {
    sql.run("analyze t");

    assertThat(cost("alter table t alter n set not null").rowsEvaluated).isEqualTo(ROWS);
    assertThat(sql.run("show jobs")).hasSize(1);
  }

  @Test
  void theInvertedIndexOfASmallTableIsLoadedOutsideItsTransaction() {
    sql.run("create table tagged as select array[i, -i, 0] as tags from generate_series(1, 600) i");
    sql.run("begin; create index on tagged using gin (tags); rollback");

    assertThat(cost("create index on tagged using gin (tags)").rowsWritten)
        .isLessThan(CATALOG_ROWS_MAX);
    sql.run("insert into tagged values ('{7}')");
    String search = "select tags from tagged where tags @> '{7}'";
    assertThat(sql.run(search)).containsExactlyInAnyOrder("{7,-7,0}", "{7}");
    assertThat(sql.run("explain " + search).toString()).contains("tagged_tags_idx");
  }

  @Test
  void aValidCheckProvesThatAColumnHasNoNulls() {
    sql.run("update t set n = null where id = 9");
    sql.run("alter table t add constraint c check (n is not null and id > 0) not valid");
    sql.run("alter table t add check (n is not null or id > 0), add check (p is not null)");
    assertThat(sql.sqlState("alter table t alter n set not null")).isEqualTo("23502");
    sql.run("update t set n = 9 where id = 9");
    sql.run("alter table t validate constraint c");

    InMemoryStorage.Counts counts = cost("alter table t alter n set not null");

    assertThat(counts.commits).as("no job").isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", AFTER_WRITE})
  void validRowsStayAtTheShards(String before) {
    for (String action :
        List.of(
            "alter n set not null",
            "add check (n > 0), alter p set not null",
            "add check (10 / n > 0)")) {
      sql.storage.evaluatedPages.clear();
      sql.storage.rowsRead.set(0);

      sql.run(before + "alter table t " + action);

      assertThat(sql.storage.rowsRead.get()).as(action).isLessThan(ROWS / 4);
      assertThat(sql.storage.evaluatedPages.stream().mapToInt(bytes -> bytes).sum())
          .as(action)
          .isLessThan(ROWS / 10);
    }
    assertThat(sql.run("select rows_done from halcyon_jobs"))
        .isEqualTo(Collections.nCopies(before.isEmpty() ? 3 : 0, Integer.toString(ROWS)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", AFTER_WRITE})
  void theShardsFindEachKindOfViolation(String before) {
    sql.run("update t set n = null where id = 5000");
    sql.run(
        "update t set p = -1, u = (select string_agg(md5(i::text), '') from generate_series(1, 9000) i) where id = 5100");
    String alter = before + "alter table t ";

    assertThat(sql.sqlState(alter + "alter n set not null")).isEqualTo("23502");
    assertThat(sql.sqlState(alter + "add check (id > 0), add check (n < 5200)")).isEqualTo("23514");
    assertThat(sql.sqlState(alter + "add check (p > 0)")).as("out of line").isEqualTo("23514");
    assertThat(sql.sqlState(alter + "add x int default 0 check (x > 0)")).isEqualTo("23514");
    assertThat(sql.sqlState(alter + "add check (1 / (id - 4000) < 2)")).isEqualTo("22012");
    assertThat(sql.sqlState(alter + "add check (1 / (id - 5000) < 2 and id <> 2000)"))
        .isEqualTo("23514");
    assertThat(sql.sqlState(alter + "add check (1 = 2)")).isEqualTo("23514");
    assertThat(sql.sqlState(alter + "add check (n > 0)")).as("NULL passes").isNull();
    assertThat(
            sql.sqlState(
                "update t set n = 0 where id = 4000; alter table t add check (id <> 4000)"))
        .isEqualTo("23514");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", AFTER_WRITE})
  void aForeignKeyScansItsParentsInsteadOfLookingThemUp(String before) {
    List<String> keys = List.of("(p) references p", "(code) references p (code)");
    for (String key : keys) {
      sql.storage.keysRead.set(0);
      sql.run(before + "alter table t add constraint f foreign key " + key);

      assertThat(sql.storage.keysRead.get()).as(key).isLessThan(200);
      sql.run("alter table t drop constraint f");
    }
    sql.run("update t set p = null, code = null where id = 4000");
    sql.run("update t set p = 301, code = 'C1' where id = 5000");
    for (String key : keys) {
      assertThat(sql.sqlState(before + "alter table t add foreign key " + key)).isEqualTo("23503");
    }
  }

  @Test
  void aSmallChildTableDoesNotScanItsParents() {
    sql.run("create table few as select 7 as t");

    InMemoryStorage.Counts counts = cost("alter table few add foreign key (t) references t");

    assertThat(counts.rowsRead + counts.rowsEvaluated).isLessThan(CATALOG_ROWS_MAX);
  }
}
