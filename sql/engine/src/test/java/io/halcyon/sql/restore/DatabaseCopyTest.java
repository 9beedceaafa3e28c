package io.halcyon.sql.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.maintenance.SqlErasure;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `EverythingIT` and `DumpIT` compare all kinds of objects, and `BusyDatabaseCopyTest` adds
/// concurrency.
@Timeout(120)
class DatabaseCopyTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner admin = new SessionRunner(storage);
  private SessionRunner source = admin;

  @BeforeEach
  void template() {
    admin.run("create role maker createdb; create role other createdb; create role clerk");
    admin.run("create database source owner maker");
    source = in("source");
    source.run(
        """
        create table t (id serial primary key, v text unique);
        insert into t (v) select 'v' || n from generate_series(1, 100) n
        """);
  }

  private SessionRunner in(String database) {
    return SessionRunner.inDatabase(storage, database);
  }

  private SessionRunner as(String role) {
    return new SessionRunner(storage, role, Map.of(), true);
  }

  private SessionRunner copy(String options) {
    admin.run("create database copy template source " + options);
    return in("copy");
  }

  /// Runs an action once, when the copy writes its first key.
  private void duringCopy(Runnable action) {
    storage.loading =
        _ -> {
          storage.loading = _ -> {};
          storage.passTime(1);
          action.run();
        };
  }

  private TableDescriptor table(String database, String name) {
    CatalogSnapshot whole = storage.readSnapshot(CatalogStore::load);
    CatalogSnapshot inside = whole.in(whole.requireDatabase(database).id());
    return inside.all().stream()
        .filter(each -> each.name().equals(name))
        .map(TableDescriptor.class::cast)
        .findAny()
        .orElseThrow();
  }

  private List<byte[]> dataKeys() {
    return storage.committed().keySet().stream()
        .filter(key -> !SavedCatalog.contains(key))
        .toList();
  }

  private void assertFailsLeavingNothing(SessionRunner session, String options, String state) {
    List<byte[]> before = dataKeys();
    assertThat(session.sqlState("create database copy template source " + options))
        .isEqualTo(state);
    var _ = new EngineRunner(storage).maintenance().removeUnused();
    assertThat(dataKeys()).containsExactlyElementsOf(before);
    assertThat(storage.readSnapshot(StorageIdAllocator::listUnreferenced)).isEmpty();
  }

  @Test
  void theCopyIsIndependentAndContinuesItsSequences() {
    SessionRunner copy = copy("");

    assertThat(copy.run("insert into t (v) values ('a'), ('b') returning id"))
        .containsExactly("101", "102");
    assertThat(copy.sqlState("insert into t (v) values ('v1')")).isEqualTo("23505");
    assertThat(source.run("insert into t (v) values ('a') returning id")).containsExactly("101");
    admin.run("drop database source");
    storage.passTime(1);
    var _ = new EngineRunner(storage).maintenance().removeUnused();
    assertThat(copy.run("select count(*), bt_index_check('t_v_key') from t"))
        .containsExactly("102,");
    assertThat(admin.run("select kind, status, target, rows_done from halcyon_jobs"))
        .containsExactly("database copy,succeeded,copy,200");
  }

  @Test
  void fiftySmallTablesTakeAFewCommitsAndRequests() {
    for (int i = 1; i < 50; i++) {
      source.run(
          "create table t%d (id serial primary key, v text unique); insert into t%1$d (v) values ('a')"
              .formatted(i));
    }
    storage.rangesPage = Integer.MAX_VALUE;
    admin.run("create database warm template source");

    // A stall adds the renewals of leases, so the cheapest of several copies counts.
    int commits = Integer.MAX_VALUE;
    int requests = Integer.MAX_VALUE;
    for (int i = 0; i < 3; i++) {
      storage.commits.set(0);
      storage.requests.set(0);
      admin.run("create database copy%d template source".formatted(i));
      commits = Math.min(commits, storage.commits.get());
      requests = Math.min(requests, storage.requests.get());
    }

    assertThat(commits).isLessThanOrEqualTo(7);
    assertThat(requests).isLessThanOrEqualTo(15);
  }

  @Test
  void theFirstDatabaseAndAnEmptyOneCanBeCopied() {
    admin.run("create table here (n int); insert into here values (1)");
    admin.run("create database empty");

    admin.run("create database second template postgres");
    admin.run("create database third template empty");

    assertThat(in("second").run("insert into here values (2); table public.here"))
        .containsExactly("1", "2");
    assertThat(admin.run("table here")).containsExactly("1");
    assertThat(in("third").sqlState("create table public.t ()")).isNull();
  }

  @Test
  void changesAfterTheSnapshotStayInTheTemplate() {
    duringCopy(() -> {
      source.run("alter table t set (placement = spread)");
      source.run(
          "alter table t add w int; delete from t; create table late (); select setval('t_id_seq', 1)");
      in("halcyon").run("drop database source");
    });

    SessionRunner copy = copy("");

    assertThat(
            copy.run("select count(*), max(id), nextval('t_id_seq'), to_regclass('late') from t"))
        .containsExactly("100,100,101,NULL");
    assertThat(copy.run("select * from t where id = 1")).containsExactly("1,v1");
  }

  @Test
  void onlyItsOwnerCopiesADatabaseThatIsNoTemplate() {
    assertThat(as("other").sqlState("create database a template source")).isEqualTo("42501");
    assertThat(as("other").sqlState("alter database source is_template true")).isEqualTo("42501");
    assertThat(as("maker").sqlState("create database a template source")).isNull();

    as("maker").run("alter database source is_template true allow_connections false");

    assertThat(as("other").sqlState("create database b template source")).isNull();
    assertThat(as("other").sqlState("create database c template source owner maker"))
        .isEqualTo("42501");
    assertThat(as("clerk").sqlState("create database c template source")).isEqualTo("42501");
    assertThat(
            admin.run(
                "select datname, datdba::regrole, datistemplate, datallowconn from pg_database where oid > 5 order by 1"))
        .containsExactly("a,maker,f,t", "b,other,f,t", "source,maker,t,f");
  }

  @Test
  void aTemplateCannotBeDropped() {
    var _ = copy("is_template true");

    assertThat(admin.sqlState("drop database copy with (force)")).isEqualTo("42809");
    admin.run("alter database copy with is_template = false");
    assertThat(admin.sqlState("drop database copy")).isNull();
  }

  @Test
  void aSuperuserSetsTheFlagsByUpdatingPgDatabase() {
    String mark =
        "update pg_database set datistemplate = true, datallowconn = false where datname = 'source'";
    String flags = "select datistemplate, datallowconn from pg_database where datname = 'source'";
    assertThat(as("maker").sqlState(mark)).isEqualTo("42501");
    admin.run("begin; %s; rollback".formatted(mark));
    admin.run("update pg_catalog.pg_database set datistemplate = true where datname = 'missing'");
    assertThat(admin.run(flags)).containsExactly("f,t");

    admin.run(mark);
    assertThat(admin.run(flags)).containsExactly("t,f");
    admin.run("prepare unmark as update pg_database set datistemplate = false where datname = $1");
    admin.run("execute unmark(null)");
    admin.run("execute unmark('source')");
    assertThat(admin.run(flags)).containsExactly("f,f");

    for (String other :
        List.of(
            "update pg_database set datistemplate = true",
            "update pg_database set datistemplate = true where datname <> 'source'",
            "update pg_database set datconnlimit = 0 where datname = 'source'",
            "explain analyze " + mark)) {
      assertThat(admin.sqlState(other)).as(other).isIn("0A000", "42501");
    }
    admin.run(
        "create table pg_database (datname text, datistemplate bool); insert into public.pg_database values ('source')");
    admin.run("update public.pg_database set datistemplate = true where datname = 'source'");
    assertThat(admin.run("table public.pg_database")).containsExactly("source,t");
    assertThat(admin.run(flags)).containsExactly("f,f");
  }

  @Test
  void objectsKeepTheirOwnersAndPrivilegesButTheDatabaseHasItsOwn() {
    source.run(
        """
        alter table t owner to clerk; grant select (v) on t to other;
        grant execute on function pg_stat_reset() to clerk;
        alter default privileges for role clerk grant select on tables to other;
        revoke connect on database source from public; grant create on database source to clerk with grant option;
        alter database source set timezone = 'Asia/Tokyo'; comment on database source is 'old';
        create publication everything for all tables;
        create subscription s connection 'dbname=x' publication p with (connect = false)
        """);
    String objects =
        """
        select relowner::regrole, attacl, (select proacl from pg_proc where proname = 'pg_stat_reset'),
          (select defaclacl from pg_default_acl), (select pubname from pg_publication)
        from pg_class c join pg_attribute on attrelid = c.oid and attname = 'v' where relname = 't'
        """;

    SessionRunner copy = copy("owner other");

    assertThat(copy.run(objects)).isEqualTo(source.run(objects));
    assertThat(
            copy.run(
                """
                select datdba::regrole, datacl, shobj_description(d.oid, 'pg_database'),
                  (select count(*) from pg_db_role_setting where setdatabase = d.oid),
                  (select count(*) from pg_subscription where subdbid = d.oid),
                  (select nspowner::regrole from pg_namespace where nspname = 'public')
                from pg_database d where datname = 'copy'
                """))
        .containsExactly("other,NULL,NULL,0,0,other");
  }

  @Test
  void template1CountsOnlyAsASuperusersTemplate() {
    as("maker").run("create database template1 template source is_template true");
    as("maker").run("create database template0 template source is_template true");
    admin.run("create database a template template1");
    admin.run("alter database template1 owner to halcyon");
    as("other").run("create database b");
    admin.run("create database c template template0");

    assertThat(List.of("a", "b", "c"))
        .flatMap(name -> in(name).run("select to_regclass('t')"))
        .containsExactly("NULL", "t", "NULL");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create database copy template missing                         | 3D000
          create database source template source                        | 42P04
          create database copy template source locale 'en_US.UTF-8'     | 22023
          create database copy template source template source          | 42601
          create database copy template source is_template maybe        | 42601
          select 1; create database copy template source                | 25001
          begin; create database copy template source                   | 25001
          """)
  void aBadStatementStartsNoJob(String statement, String state) {
    assertThat(admin.sqlState(statement)).isEqualTo(state);

    assertThat(source.run("select count(*) from halcyon_jobs")).containsExactly("0");
    assertThat(source.run("select count(*) from pg_database")).containsExactly("2");
  }

  @Test
  void theCopyHasItsTemplatesCollation() {
    admin.run("create database english locale 'en_US.UTF-8'");

    admin.run("create database a template english");
    admin.run("create database b template english lc_collate 'en_US.UTF-8' encoding 'UTF8'");

    assertThat(List.of("a", "b"))
        .flatMap(name -> in(name).run("select 'a' < 'B'"))
        .containsExactly("t", "t");
  }

  @Test
  void tablesKeepTheirPlacementAndStatistics() {
    admin.run("create tablespace eu with (labels = 'region=eu')");
    source.run(
        """
        create table wide with (placement = spread) as table t;
        create table pinned tablespace eu as select 'sec' || 'ret' as v from t;
        create table names as select 't'::regclass as tab, 1 as n from t
        """);
    source.run("analyze");
    String statistics =
        "select tablename, attname, n_distinct, most_common_vals::text from pg_stats where attname <> 'tab' order by 1, 2";

    admin.run("create database copy template source");

    EngineRunner copy = new EngineRunner(storage).in("copy");
    copy.statistics().read();
    copy.statistics().readValues(table("copy", "pinned").id());
    assertThat(copy.run(statistics))
        .isEqualTo(source.run(statistics))
        .contains("pinned,v,1,{secret}");
    assertThat(copy.run("select distinct tab::text from names")).containsExactly("t");
    assertThat(table("copy", "wide").location()).isEqualTo(StorageLocation.SPREAD);
    assertThat(table("copy", "t").colocated()).isTrue();
    assertThat(table("copy", "t").location()).isNotEqualTo(table("source", "t").location());
    storage
        .committed()
        .forEach((key, value) -> {
          if (new String(value, ISO_8859_1).contains("secret")) {
            assertThat(StoredKey.group(key)).isEqualTo(table("source", "pinned").group());
          }
        });
  }

  @Test
  void onlyTheirOwnerCopiesTablesOutOfATablespace() {
    admin.run("create tablespace eu with (labels = 'region=eu')");
    admin.run("create tablespace us with (labels = 'region=us')");
    admin.run("grant create on tablespace us to other");
    source.run("alter table t set (placement = colocated)");
    SessionRunner pinned = copy("tablespace eu is_template true");

    assertThat(as("other").sqlState("create database a template copy tablespace us"))
        .isEqualTo("42501");
    as("other").run("create database a template copy");
    admin.run("create database b template copy tablespace us");

    assertThat(pinned.run("select count(*) from t")).containsExactly("100");
    assertThat(List.of("copy", "a", "b"))
        .map(name -> table(name, "t").group())
        .containsExactly(1, 1, 2);
  }

  @Test
  void aNameThatIsTakenMeanwhileFailsTheCopy() {
    duringCopy(() -> source.run("create database copy"));

    assertFailsLeavingNothing(admin, "", "42P04");
  }

  @ParameterizedTest
  @CsvSource({"alter role maker nocreatedb", "alter database source owner to other"})
  void aPrivilegeThatIsLostMeanwhileFailsTheCopy(String revocation) {
    duringCopy(() -> source.run(revocation));

    assertFailsLeavingNothing(as("maker"), "", "42501");
  }

  @Test
  void aCanceledCopyLeavesNothing() {
    duringCopy(() -> source.run("cancel job 1"));

    assertFailsLeavingNothing(admin, "", "57014");
  }

  @Test
  void aLargeCopyStopsBeforeItFillsADisk() {
    storage.placement().diskFull = true;
    admin.run("create database small template source");
    source.run(
        "create table big as select string_agg(md5(n::text || m), '') from generate_series(1, 3000) n, generate_series(1, 200) m group by m");

    assertFailsLeavingNothing(admin, "", "53100");
  }

  @Test
  void anOidThatCannotChangeFailsTheCopy() {
    source.run(
        """
        create table parts (tab regclass) partition by list (tab);
        create table part partition of parts for values in ('t')
        """);

    assertFailsLeavingNothing(admin, "", "0A000");
  }

  /// In PostgreSQL it would name the copy's object.
  @ParameterizedTest
  @ValueSource(
      strings = {"'t'::regclass::oid", "array['t_v_key'::regclass::oid]", "'t'::regtype::oid"})
  void aPlainOidOfACopiedObjectFailsTheCopy(String value) {
    source.run("create table ids as select " + value);

    assertFailsLeavingNothing(admin, "", "0A000");
  }

  @Test
  void otherPlainOidsAreCopied() {
    source.run("create table ids as values (23::oid), (4000000000), ('clerk'::regrole::oid)");

    assertThat(copy("").run("table ids order by 1")).isEqualTo(source.run("table ids order by 1"));
  }

  @Test
  void theCopyStartsOverIfItsRoleIsDropped() {
    source.run("alter table t owner to clerk");
    duringCopy(() ->
        source.run(
            "reassign owned by clerk to other; drop role clerk; delete from t where id > 1"));

    SessionRunner copy = copy("");

    assertThat(
            copy.run(
                "select relowner::regrole, (select count(*) from t) from pg_class where relname = 't'"))
        .containsExactly("other,1");
  }

  @Test
  void aCopyThatKeepsLosingItsSnapshotGivesUp() {
    storage.loading =
        _ -> {
          throw new HalcyonException(new Failure.OutOfRange("collected"));
        };

    assertFailsLeavingNothing(admin, "", "55000");
  }

  @Test
  void anInterruptedCopyContinuesFromItsCursorAndItsSnapshot() {
    admin.run("set job_rows_per_second = 200");
    var loaded = new AtomicInteger();
    storage.loading =
        _ -> {
          int count = loaded.incrementAndGet();
          if (count == 150) {
            storage.passTime(1);
            source.run("delete from t");
            throw new HalcyonException(new Failure.Unavailable("no leader"));
          }
          if (count == 151) {
            storage.passTime(HlcTimestamp.packMillis(60_000));
          }
        };

    SessionRunner copy = copy("");

    assertThat(copy.run("select count(*), bt_index_check('t_v_key') from t"))
        .containsExactly("100,");
    assertThat(loaded).as("the first run is not repeated").hasValueLessThan(260);
    int id = table("copy", "t").storage();
    assertThat(dataKeys()).filteredOn(key -> ByteBuffer.wrap(key).getInt(1) == id).hasSize(200);
  }

  private void dropSecret() {
    source.run(
        """
        create table s (n int, v text); insert into s values (1, 'sec' || 'ret'), (2, 'sec' || 'ret');
        analyze s; alter table s drop v
        """);
  }

  private void assertErased(SqlErasure erasure) {
    assertThat(erasure.hasEarlierShadowStorage()).isFalse();
    erasure.recordDropped();
    erasure.removeDropped(storage.now);
    assertThat(storage.committed().values())
        .map(value -> new String(value, ISO_8859_1))
        .filteredOn(value -> value.contains("secret"))
        .isEmpty();
    assertThat(in("copy").run("select sum(n) from s")).containsExactly("3");
  }

  @Test
  void aCopyThatAnErasureOvertakesStartsOver() {
    dropSecret();
    SqlErasure erasure = new EngineRunner(storage).engine.erasure(Supplier::get);
    AtomicBoolean awaited = new AtomicBoolean();
    duringCopy(() -> {
      erasure.deleteCopies(storage.now);
      awaited.set(erasure.hasEarlierShadowStorage());
    });

    var _ = copy("");

    assertThat(awaited).isTrue();
    assertErased(erasure);
  }

  @Test
  void aCopyThatCommitsDuringAnErasureIsErasedToo() {
    dropSecret();
    AtomicInteger catalogReads = new AtomicInteger();
    SqlErasure erasure =
        new EngineRunner(storage)
            .engine.erasure(
                new SqlErasure.Retry() {
                  @Override
                  public <R> R call(Supplier<R> step) {
                    R result = step.get();
                    // The second read finds the tables with dropped values.
                    if (result instanceof CatalogSnapshot && catalogReads.incrementAndGet() == 2) {
                      var _ = copy("");
                    }
                    return result;
                  }
                });

    erasure.deleteCopies(storage.now);

    assertErased(erasure);
  }
}
