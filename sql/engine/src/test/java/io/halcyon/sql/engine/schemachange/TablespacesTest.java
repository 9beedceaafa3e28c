package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.store.CheckpointKeys;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.catalog.store.TablespaceRules;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryPlacement;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ClusterPlacement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which placement group rows, and all that is derived from them, are stored in. `ResidencyIT`
/// searches the nodes' files.
class TablespacesTest {
  private static final int EU = 1;
  private static final int US = 2;

  private final SessionRunner sql = new SessionRunner();
  private final EngineRunner other = new EngineRunner(sql.storage);
  private final InMemoryPlacement cluster = sql.storage.placement();

  @BeforeEach
  void tablespaces() {
    sql.run("create tablespace eu with (labels = 'region=eu', leader_zone = 'eu-1')");
    sql.run("create tablespace us location '' with (labels = 'region=us')");
    sql.run("create table t (k text primary key, v text) tablespace eu");
  }

  private void run(String statements) {
    Arrays.stream(statements.split(";", -1)).forEach(sql::run);
  }

  private void fill(String table, int rows) {
    sql.run(
        "insert into %s select 'secret' || i, 'secret' || i %% 3 from generate_series(1, %d) i"
            .formatted(table, rows));
  }

  /// Returns the groups that have the marker in a key or value, after garbage collection.
  private Set<Integer> groupsWithMarker() {
    other.maintenance().removeUnused();
    Set<Integer> groups = new TreeSet<>();
    sql.storage
        .committed()
        .forEach((key, value) -> {
          if (Stream.of(key, value)
              .anyMatch(
                  bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains("secret"))) {
            groups.add(StoredKey.group(key));
          }
        });
    return groups;
  }

  private static List<String> places(EngineRunner session) {
    return session.run(
        "select tablename, tablespace from pg_tables where schemaname = 'public' order by 1");
  }

  private void partitions() {
    run(
        """
        create table p (k text primary key, v text) partition by hash (k);
        create table p0 partition of p for values with (modulus 2, remainder 0);
        create table p1 partition of p for values with (modulus 2, remainder 1)
        """);
    fill("p", 50);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create index on t (v); reindex table t",
        "begin; alter table t add n serial unique; create index on t (v); commit",
        "alter table t drop constraint t_pkey",
        "update t set k = k || 'x' where length(k) = 7",
        "update t set v = repeat(v, 200000) where k = 'secret1'",
        "truncate t; insert into t values ('secret', 'secret')",
        "create view v as table t; create materialized view m as table v; refresh materialized view m",
        "create table copy tablespace eu as table t",
        "set default_tablespace = eu; select * into copy from t"
      })
  void whatIsDerivedFromPinnedRowsStaysInTheirGroup(String statements) {
    fill("t", 5_100);
    run(statements + "; analyze");
    assertThat(groupsWithMarker()).containsExactly(EU);
  }

  @Test
  void aJobsErrorReachesItsSessionButIsNotStored() {
    fill("t", 5_100);
    assertThatThrownBy(() -> sql.run("alter table t alter v type int using v::int"))
        .hasMessageContaining("secret");
    assertThat(sql.run("select status, left(error, 11) from halcyon_jobs"))
        .containsExactly("failed,error 22P02");
    assertThat(groupsWithMarker()).containsExactly(EU);
  }

  @Test
  void eachStoredCheckpointLeadsToItsOwnPinnedKey() {
    CheckpointKeys keys = CheckpointKeys.of(sql.storage, EU);
    List<JobRun.Checkpoint> stored = new ArrayList<>();
    for (int at : List.of(1, 2)) {
      var reached =
          new JobRun.Checkpoint(
              "", List.of(), at, ("secret" + at).getBytes(StandardCharsets.UTF_8), at, at, 0, 0);
      sql.storage.update(now -> stored.add(Objects.requireNonNull(keys.store(now, reached))));
    }
    var resumed = CheckpointKeys.of(sql.storage, EU).load(sql.storage, stored.getFirst());
    assertThat(Objects.requireNonNull(resumed).next()).asString().isEqualTo("secret1");
    assertThat(stored.getFirst().next()).asString().doesNotContain("secret");
    assertThat(groupsWithMarker()).containsExactly(EU);
  }

  @Test
  void anErasureDeletesPinnedStatisticsAndMovedKeys() {
    fill("t", 20);
    run("update t set k = k || 'x'; analyze t; alter table t drop v; delete from t");
    other.engine.erasure(Supplier::get).deleteCopies(0);
    assertThat(groupsWithMarker()).isEmpty();
  }

  @Test
  void aDroppedTablespaceLeavesNoKeysForItsShardsToKeep() {
    fill("t", 20);
    run("update t set k = k || 'x'; analyze t; drop table t; drop tablespace eu");
    assertThat(groupsWithMarker()).isEmpty();
  }

  @Test
  void aPinnedTableHasFullStatistics() {
    fill("t", 300);
    sql.run("analyze t");
    assertThat(sql.run("select most_common_vals from pg_stats where attname = 'v'"))
        .singleElement()
        .asString()
        .contains("secret1");
  }

  @ParameterizedTest
  @CsvSource({"20, 0", "5100, 1"})
  void aTableMovesWithItsIndexesAndStatistics(int rows, int jobs) {
    run("create table u (k text primary key, v text); create index by_v on u (v)");
    fill("u", rows);
    run("analyze u; alter table u set tablespace eu");
    assertThat(groupsWithMarker()).containsExactly(EU);
    assertThat(sql.run("show jobs")).hasSize(jobs);
    run("analyze u; alter table u set tablespace pg_default; select bt_index_check('by_v')");
    assertThat(sql.storage.readSnapshot(StorageIdAllocator::listUnreferenced))
        .noneMatch(StorageIdAllocator.UnreferencedStorage::shadow);
    assertThat(groupsWithMarker()).containsExactly(0);
    assertThat(sql.run("select count(*) from u")).containsExactly(Integer.toString(rows));
  }

  @Test
  void aParentKeepsNoValuesOfPartitionsInOtherGroups() {
    partitions();
    run("analyze p; alter table p0 set tablespace eu; alter table p1 set tablespace us");
    assertThat(groupsWithMarker()).containsExactly(EU, US);
    sql.run("analyze p");
    assertThat(groupsWithMarker()).containsExactly(EU, US);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table p set tablespace eu",
        "begin; alter table p set tablespace eu; commit"
      })
  void partitionsFollowTheirParentUnlessTheyAreElsewhere(String move) {
    partitions();
    run("alter table p1 set tablespace us;" + move);
    assertThat(places(other)).containsExactly("p,eu", "p0,eu", "p1,us", "t,eu");
    assertThat(sql.run("select count(*) from p")).containsExactly("50");
  }

  @Test
  void newAndAttachedPartitionsAreInTheirParentsTablespace() {
    run(
        """
        create table p (k text primary key, v text unique using index tablespace eu) tablespace eu;
        drop table p;
        create table p (k text primary key, v text) partition by list (k) tablespace eu;
        create index on p (v) tablespace eu;
        create table p0 partition of p for values in ('a');
        create table p1 (like p)
        """);
    fill("p1", 20);
    sql.run("alter table p attach partition p1 default");
    assertThat(places(other)).containsExactly("p,eu", "p0,eu", "p1,eu", "t,eu");
    assertThat(groupsWithMarker()).containsExactly(EU);
    assertThat(sql.run("select count(*) from p where v = 'secret1'")).containsExactly("7");
  }

  @Test
  void aDatabaseGivesItsTablespaceToItsTablesAndMovesThem() {
    sql.run("create database shop tablespace eu");
    EngineRunner shop = other.in("shop");
    shop.run("create table \"A b\" as select 'secret' as v");
    shop.run("create materialized view m as table \"A b\"");
    shop.run("create table free (i int) tablespace pg_default");
    assertThat(groupsWithMarker()).containsExactly(EU);
    sql.run("alter database shop set tablespace us");
    shop.run("create table later (i int)");
    assertThat(places(shop)).containsExactly("A b,us", "free,pg_default", "later,us");
    assertThat(groupsWithMarker()).containsExactly(US);
    assertThat(shop.run("table m")).containsExactly("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set default_tablespace = fast; create table x (i int)",
        "create table x tablespace fast as select 1",
        "create temp table x tablespace fast as select 1",
        "create materialized view x tablespace fast as select 1",
        "create table x (i int unique using index tablespace fast)"
      })
  void anUnknownTablespaceIsAnErrorAlsoWhileThereIsNone(String statement) {
    assertThatThrownBy(() -> new SessionRunner().run(statement))
        .isInstanceOf(SqlError.class)
        .hasMessageContaining("tablespace");
    assertThatThrownBy(() -> sql.run(statement)).hasMessageContaining("tablespace");
  }

  @Test
  void aMoveWarnsOfMaterializedViewsThatStay() {
    run("create materialized view m as table t; alter table t set tablespace us");
    assertThat(sql.notices)
        .singleElement()
        .asString()
        .startsWith("WARNING: materialized view \"m\" stays");
    sql.run("alter materialized view m set tablespace us");
    assertThat(sql.run("select tablespace from pg_matviews")).containsExactly("us");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          22023 | create tablespace x with (labels = 'region=mars')
          22023 | alter tablespace eu set (labels = 'region=mars')
          22023 | create tablespace x with (labels = 'region')
          22023 | create tablespace x with (labels = 'region=eu,region=us')
          22023 | create tablespace x with (label = 'region=eu')
          22023 | alter tablespace eu set (labels)
          0A000 | create tablespace x location '/mnt'
          42710 | create tablespace eu with (labels = 'region=us')
          42939 | create tablespace pg_x location ''
          25001 | begin; create tablespace x location ''
          25001 | begin; alter database halcyon set tablespace eu
          42704 | create table x (i int) tablespace x
          42704 | set default_tablespace = x; create table x (i int)
          0A000 | create index on t (v) tablespace us
          0A000 | alter table t add unique (v) using index tablespace pg_default
          0A000 | alter index t_pkey set tablespace us
          0A000 | alter tablespace eu rename to europe
          0A000 | create temp table x (i int) tablespace eu
          55000 | drop tablespace eu
          55000 | create database d tablespace us; drop tablespace us
          42P17 | create table u (i int) tablespace us; create materialized view m as select * from t, u
          """)
  void aRefusalChangesNoRule(String state, String statements) {
    List<ClusterPlacement.Rule> before = cluster.rules();
    assertThatThrownBy(() -> run(statements))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
    assertThat(cluster.rules()).isEqualTo(before);
  }

  @Test
  void itsSizeCountsAllDatabasesAndNeedsAccessToThem() {
    run(
        "create role ann login; create database d tablespace eu; revoke all on database d from public");
    fill("t", 10);
    SessionRunner inD = SessionRunner.inDatabase(sql.storage, "d");
    inD.run("create table far as select 1 as i");
    assertThat(
            sql.run(
                """
                select pg_tablespace_size('eu') = pg_total_relation_size('t') + pg_database_size('d'),
                  pg_database_size('d') > 0, pg_tablespace_size('us')
                """))
        .containsExactly("t,t,0");

    run("grant create on tablespace eu to ann; set role ann");
    assertThat(sql.sqlState("select pg_tablespace_size('us')")).isEqualTo("42501");
    assertThat(sql.sqlState("select pg_tablespace_size('eu')")).isEqualTo("42501");
    run("reset role; grant connect on database d to ann; set role ann");
    assertThat(sql.run("select pg_tablespace_size('eu') > 0")).containsExactly("t");
  }

  @Test
  void usingATablespaceNeedsAPrivilege() {
    run(
        "create role ann login; grant create on schema public to ann; create database d owner ann tablespace eu");
    EngineRunner ann = other.as("ann");
    for (String denied :
        List.of(
            "create tablespace x location ''",
            "create table a (i int) tablespace eu",
            "alter tablespace eu reset (leader_zone)",
            "drop tablespace us",
            "alter table t set tablespace pg_default",
            "alter database d set tablespace pg_default")) {
      assertThatThrownBy(() -> ann.run(denied), denied)
          .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42501"));
    }
    assertThatThrownBy(() -> ann.in("d").run("create table a (i int) tablespace pg_default"))
        .hasMessageContaining("permission denied");
    sql.run("grant create on tablespace eu to ann");
    ann.run("create table a (i int) tablespace eu");
    assertThat(
            ann.run(
                "select spcname from pg_tablespace where has_tablespace_privilege(oid, 'create')"))
        .containsExactly("eu");
    sql.run("alter tablespace eu owner to ann");
    ann.run("alter tablespace eu reset (leader_zone)");
    assertThatThrownBy(() -> ann.run("alter tablespace eu reset (labels)"))
        .hasMessageContaining("superuser");
  }

  @Test
  void theCatalogShowsOptionsAsSql() {
    sql.run("comment on tablespace eu is 'Europe'");
    assertThat(
            sql.run(
                """
                select array_to_string(spcoptions, ', '), shobj_description(s.oid, 'pg_tablespace')
                from pg_tablespace s join pg_class on reltablespace = s.oid where relname = 't_pkey'
                """))
        .containsExactly("labels='region=eu', leader_zone='eu-1',Europe");
  }

  @Test
  void rulesFollowCommittedChangesEvenAfterAFailure() {
    run("begin; alter tablespace eu reset (leader_zone); drop tablespace us; rollback");
    sql.run("alter tablespace us set (leader_zone = 'us-1')");
    cluster.reachable = false;
    run("alter tablespace eu set (leader_zone = 'eu-2'); drop tablespace us");
    assertThat(cluster.rules())
        .extracting(rule -> rule.options().leaderZone())
        .containsExactly("eu-1", "us-1");
    assertThat(sql.notices).hasSize(2).allMatch(notice -> notice.contains("not fully in effect"));
    cluster.reachable = true;
    other.maintenance().reconcileTablespaces();
    assertThat(cluster.rules())
        .extracting(rule -> rule.options().leaderZone())
        .containsExactly("eu-2");
  }

  @Test
  void theGroupOfAnUncommittedTablespaceGoesWithItsReservation() {
    TablespaceDescriptor late =
        new TablespaceRules(sql.storage).create(0, "eu", PlacementOptions.NONE);
    other.maintenance().reconcileTablespaces();
    assertThat(cluster.rules()).hasSize(3);
    sql.storage.now += HlcTimestamp.packMillis(StorageIdAllocator.LIFETIME_MILLIS);
    other.maintenance().removeUnused();
    other.maintenance().reconcileTablespaces();
    assertThat(cluster.rules()).extracting(ClusterPlacement.Rule::group).containsExactly(EU, US);
    assertThatThrownBy(() -> sql.storage.update(now -> TablespaceRules.requireReserved(now, late)))
        .isInstanceOf(SqlError.class);
  }

  @ParameterizedTest
  @CsvSource({
    "drop tablespace us, create table u (i int) tablespace us",
    "create table u (i int) tablespace us, drop tablespace us"
  })
  void aDropAndANewTableDoNotBothCommit(String first, String second) {
    assertThatThrownBy(() -> other.block(() -> sql.run(first), second, "meanwhile"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
  }
}
