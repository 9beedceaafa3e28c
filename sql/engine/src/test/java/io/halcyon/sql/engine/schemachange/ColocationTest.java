package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which tables are colocated, and that all their keys have one token. `ColocationCostsTest` counts
/// the requests.
class ColocationTest {
  private static final long TOKEN =
      ColocationGroups.token(DatabaseDescriptor.FIRST.colocationGroup());

  private final SessionRunner sql = new SessionRunner();

  private void run(String statements) {
    List.of(statements.split(";", -1)).forEach(sql::run);
  }

  private String placement(String table) {
    return sql.run(
            "select placement || ' ' || mode from halcyon_table_placement where tablename = '%s'"
                .formatted(table))
        .getFirst();
  }

  private List<String> parameters(String table) {
    return sql.run("select label from pg_seclabels where objname = '%s'".formatted(table));
  }

  /// Returns the tokens of the keys of tables and sequences, after garbage collection.
  private Set<Long> tokens() {
    new EngineRunner(sql.storage).maintenance().removeUnused();
    return sql.storage.committed().keySet().stream()
        .filter(key -> key[1] != 0 || key[2] != 0 || key[3] != 0)
        .map(StoredKey::token)
        .collect(Collectors.toSet());
  }

  private Set<Long> tokensWrittenBy(String statements) {
    Set<Long> tokens = new TreeSet<>();
    sql.storage.committing = key -> tokens.add(StoredKey.token(key));
    sql.run(statements);
    sql.storage.committing = _ -> {};
    return tokens;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          auto      |                                                 | colocated auto      |
          colocated |                                                 | colocated colocated |
          spread    |                                                 | spread spread       |
          spread    | with (placement = auto)                         | colocated auto      | placement=auto
          spread    | with (placement = 'COLOCATED', fillfactor = 70) | colocated colocated | placement=colocated
          auto      | with (placement = spread)                       | spread spread       | placement=spread
          colocated | distribute by (k)                               | spread spread       | distribute_by=(k)
          auto      | with (placement = auto) distribute by (k)       | colocated auto      | distribute_by=(k), placement=auto
          """)
  void aNewTableFollowsItsClausesAndThenTheSetting(
      String setting, String clauses, String expected, String label) {
    sql.run("set default_table_placement = " + setting);

    sql.run("create table t (k int primary key) " + (clauses == null ? "" : clauses));

    assertThat(placement("t")).isEqualTo(expected);
    assertThat(parameters("t")).isEqualTo(label == null ? List.of() : List.of(label));
    assertThat(sql.notices).noneMatch(notice -> notice.contains("placement"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create table u (k int) with (placement = near)",
        "create table u (k int) with (placement)",
        "create table u (k int) with (placement = auto, placement = spread)",
        "create table u (k int) with (toast.placement = auto)",
        "alter table t set (placement = 1)",
        "create index on t (k) with (placement = spread)",
        "set default_table_placement = near"
      })
  void aBadValueIsRefused(String statement) {
    sql.run("create table t (k int)");

    assertThat(sql.sqlState(statement)).isEqualTo("22023");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create index on t (v); create unique index on t (v, k)",
        "insert into t (v) select g from generate_series(1, 6000) g; create index on t (v)",
        "begin; truncate t restart identity; insert into t (v) select generate_series(1, 6000); commit",
        "alter table t alter v type text",
        "alter table t add n serial",
        "alter table t drop constraint t_pkey; alter table t add primary key (v)",
        "alter table t add big text; update t set big = repeat('x', 2000000) where k = 1",
        "alter sequence t_k_seq restart 900; insert into t (v) values (0)",
        "create materialized view m as table t; refresh materialized view m",
        "create table u as select generate_series(1, 6000) n",
        "create table u (like t including all); insert into u table t"
      })
  void everythingThatBelongsToATableStaysInItsGroup(String statements) {
    run(
        "create table t (k serial primary key, v int); insert into t (v) select generate_series(1, 50)");

    run(statements);

    assertThat(tokens()).containsExactly(TOKEN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into t values (8, 1), (9, 1)",
        "update t set k = k + 100",
        "delete from t where k = 1; insert into t values (7, 1)"
      })
  void theRecordsOfAWriteAreStoredWithItsRows(String statements) {
    run("create table t (k int primary key, v int); insert into t values (1, 1), (2, 2)");
    sql.run("create publication p for table t");

    assertThat(tokensWrittenBy(statements)).containsExactly(TOKEN);
    assertThat(sql.storage.committed().keySet())
        .anyMatch(key ->
            StoredKey.indexNumber(key) == CatalogIndex.CHANGE_RECORDS.number()
                && StoredKey.token(key) == TOKEN);
  }

  @Test
  void alteringTheParameterMovesRowsAndIndexes() {
    run(
        "create table t (k int primary key, v int unique); insert into t select g, -g from generate_series(1, 2000) g");

    sql.run("alter table t set (placement = spread)");

    assertThat(placement("t")).isEqualTo("spread spread");
    assertThat(tokens()).hasSizeGreaterThan(2).doesNotContain(TOKEN);

    sql.run("alter table t set (placement = colocated)");

    assertThat(placement("t")).isEqualTo("colocated colocated");
    assertThat(tokens()).containsExactly(TOKEN);
    assertThat(sql.run("select count(*), min(k) from t where v < -1000"))
        .containsExactly("1000,1001");

    sql.run("alter table t reset (placement)");

    assertThat(placement("t")).isEqualTo("colocated auto");
    assertThat(parameters("t")).isEmpty();
  }

  @Test
  void aSpreadTableNeverReturnsByItself() {
    run(
        "create table t (k int) with (placement = spread); alter table t set (placement = auto); truncate t");

    assertThat(placement("t")).isEqualTo("spread auto");
    assertThat(sql.notices).anyMatch(notice -> notice.contains("stays spread"));
  }

  @Test
  void aMoveIsUndoneWithItsTransaction() {
    run("create table t (k int primary key); insert into t values (1)");

    run("begin; alter table t set (placement = spread); insert into t values (2); rollback");

    assertThat(placement("t")).isEqualTo("colocated auto");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @Test
  void onlyTheOwnerAltersThePlacement() {
    run("create role clerk login; create table t (k int); grant all on t to clerk");
    SessionRunner clerk = new SessionRunner(sql.storage, "clerk", Map.of());

    assertThat(clerk.sqlState("alter table t set (placement = spread)")).isEqualTo("42501");
    assertThat(clerk.sqlState("alter table t reset (placement)")).isEqualTo("42501");

    sql.run("alter table t owner to clerk");
    clerk.run("alter table t set (placement = spread)");

    assertThat(placement("t")).isEqualTo("spread spread");
  }

  @Test
  void partitionsFollowTheirTableAndMoveInJobsOfTheirOwn() {
    run(
        """
        create table p (k int primary key) partition by hash (k) with (placement = spread);
        create table p0 partition of p for values with (modulus 2, remainder 0);
        create table p1 partition of p for values with (modulus 2, remainder 1) with (placement = auto);
        insert into p select generate_series(1, 4000)
        """);
    assertThat(List.of(placement("p0"), placement("p1")))
        .containsExactly("spread spread", "colocated auto");
    assertThat(explain("table p")).contains("Shards: all", "Placement: mixed");

    sql.run("alter table only p set (placement = colocated)");

    assertThat(placement("p0")).isEqualTo("spread spread");
    assertThat(explain("table p")).contains("Shards: all");

    sql.run("alter table p set (placement = colocated)");

    assertThat(explain("table p")).contains("Shards: one", "Placement: colocated");
    assertThat(tokens()).containsExactly(TOKEN);

    sql.run("alter table p set (placement = spread)");

    assertThat(tokens()).doesNotContain(TOKEN);
    assertThat(sql.run("select count(*) from p")).containsExactly("4000");
    assertThat(sql.run("select table_name from halcyon_jobs where statement like '%spread%'"))
        .contains("p0", "p1");
  }

  @Test
  void aMaterializedViewKeepsItsPlacementWhenItIsRefreshed() {
    run(
        "create materialized view m with (placement = spread) as select 1 n; refresh materialized view m");
    assertThat(placement("m")).isEqualTo("spread spread");

    run("alter materialized view m set (placement = colocated); refresh materialized view m");

    assertThat(placement("m")).isEqualTo("colocated colocated");
    assertThat(sql.run("table m")).containsExactly("1");
  }

  @Test
  void likeCopiesADistributionButNoParameter() {
    run(
        """
        create table a (x int, y int, primary key (x, y)) distribute by (y);
        create table b (x int primary key) with (placement = spread);
        create table a2 (like a including all); create table a3 (like a);
        create table b2 (like b including all)
        """);

    assertThat(List.of(placement("a2"), placement("a3"), placement("b2")))
        .containsExactly("spread spread", "colocated auto", "colocated auto");
  }

  @Test
  void aTablespaceExcludesColocation() {
    sql.run("create tablespace eu with (labels = 'region=eu')");
    run(
        "create table t (k int primary key) with (placement = colocated); insert into t values (1)");
    assertThat(sql.sqlState("create table u (k int) with (placement = colocated) tablespace eu"))
        .isEqualTo("0A000");

    sql.run("alter table t set tablespace pg_default");
    assertThat(placement("t")).isEqualTo("colocated colocated");

    sql.run("alter table t set tablespace eu");
    assertThat(placement("t")).isEqualTo("spread auto");
    assertThat(parameters("t")).isEmpty();
    assertThat(sql.sqlState("alter table t set (placement = colocated)")).isEqualTo("0A000");

    sql.run("alter table t set tablespace pg_default, set (placement = colocated)");
    assertThat(tokens()).containsExactly(TOKEN);

    run("alter table t set tablespace eu; alter table t set tablespace pg_default");
    assertThat(placement("t")).isEqualTo("spread auto");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @Test
  void aTemporaryTableHasNoPlacement() {
    sql.run("create temp table t (k int) with (placement = spread)");

    assertThat(sql.notices).anyMatch(notice -> notice.contains("placement has no effect"));
    assertThat(sql.run("table halcyon_table_placement")).isEmpty();
    assertThat(explain("table t")).contains("Placement: temporary");
  }

  @Test
  void tablesFromBeforeTheUpgradeStayAsTheyAre() {
    run("set default_table_placement = spread; create table t (k int) partition by list (k)");
    run("create table t1 partition of t for values in (1); create database old");
    EarlierForms.withoutFields(sql.storage, "t", "placement", "keyBlocks");
    EarlierForms.withoutFields(sql.storage, "t1", "placement", "keyBlocks");
    EarlierForms.withoutFields(sql.storage, "old", "chosenGroup");

    run("set default_table_placement = colocated");
    run("truncate t; create table t2 partition of t default; insert into t values (1), (2)");

    assertThat(tokens()).doesNotContain(TOKEN);
    assertThat(
            SessionRunner.inDatabase(sql.storage, "old")
                .run("create table u (); select placement from halcyon_table_placement"))
        .containsExactly("colocated");
  }

  private String explain(String query) {
    return String.join("\n", sql.run("explain (costs off) " + query));
  }

  private List<Integer> shardsOfNewDatabases(String prefix, int count) {
    List<Integer> shards = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sql.run("create database " + prefix + i);
      shards.add(
          Integer.valueOf(
              SessionRunner.inDatabase(sql.storage, prefix + i)
                  .run("create table t (); select shard from halcyon_table_placement")
                  .getFirst()));
    }
    return shards;
  }

  @Test
  void emptyDatabasesAreDealtOutEvenlyAndAvoidAFullShard() {
    sql.storage.placement().shards = 3;

    assertThat(shardsOfNewDatabases("a", 6)).containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);

    sql.storage.placement().groupBytes.put(1, 1L << 30);

    assertThat(shardsOfNewDatabases("b", 4)).containsExactlyInAnyOrder(0, 0, 2, 2);
  }

  @Test
  void theDatabasesOfOneShardGetGroupsThatASplitCanSeparate() {
    var _ = shardsOfNewDatabases("a", 5);

    assertThat(new EngineRunner(sql.storage).engine.catalog().databases())
        .extracting(DatabaseDescriptor::colocationGroup)
        .doesNotHaveDuplicates();
  }

  @Test
  void aNewTableTakesItsIdsInOneTransaction() {
    sql.run("create table warm ()");
    List<Long> commits = new ArrayList<>();
    for (String mode : List.of("spread", "auto")) {
      // A new router has no spare ids.
      EngineRunner router = new EngineRunner(sql.storage);
      InMemoryStorage.Counts counts = sql.storage.count();
      router.run("create table %1$s (k int primary key) with (placement = %1$s)".formatted(mode));
      commits.add(counts.commits);
    }

    assertThat(commits).as("the ids, the fence and the change").containsExactly(3L, 3L);
  }
}
