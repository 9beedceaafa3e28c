package io.halcyon.sql.engine.maintenance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.encoding.DroppedFields;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.catalog.CatalogCache;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `ErasureIT` searches the disks for the other copies.
class SqlErasureTest {
  private final SessionRunner sql = new SessionRunner();
  private final DistributedSqlEngine engine = new EngineRunner(sql.storage).engine;

  private SqlErasure erasure() {
    SqlErasure erasure = engine.erasure(Supplier::get);
    erasure.choose(new ViewChoices(List.of("*"), List.of()));
    return erasure;
  }

  private List<String> staleViews(ViewChoices choices) {
    SqlErasure erasure = engine.erasure(Supplier::get);
    erasure.choose(choices);
    erasure.deleteCopies(engine.now());
    return erasure.staleViews();
  }

  /// Erases, and returns the stored keys and values. Dropped storage is removed too.
  private String erased() {
    SqlErasure erasure = erasure();
    erasure.deleteCopies(engine.now());
    erasure.removeDropped(engine.now());
    return stored();
  }

  private String stored() {
    StringBuilder all = new StringBuilder();
    sql.storage
        .committed()
        .forEach((key, value) ->
            all.append(new String(key, ISO_8859_1)).append(new String(value, ISO_8859_1)));
    return all.toString();
  }

  @Test
  void aMoveDuringTheErasureKeepsNoDroppedValue() {
    sql.run("create table t (n int, v text) with (placement = colocated)");
    sql.run("insert into t values (1, 'secret'); alter table t drop v");
    AtomicBoolean moved = new AtomicBoolean();
    AtomicInteger catalogReads = new AtomicInteger();
    SqlErasure erasure =
        engine.erasure(
            new SqlErasure.Retry() {
              @Override
              public <R> R call(Supplier<R> step) {
                R result = step.get();
                // The second read finds the tables with dropped values.
                if (result instanceof CatalogSnapshot && catalogReads.incrementAndGet() == 2) {
                  moved.set(true);
                  sql.run("alter table t set (placement = spread)");
                }
                return result;
              }
            });
    erasure.deleteCopies(engine.now());
    erasure.removeDropped(engine.now());
    assertThat(moved).isTrue();
    assertThat(stored()).doesNotContain("secret");
  }

  @Test
  void aConflictThatAViewRaisesItselfIsNotAwaited() {
    sql.run(
        """
        create table t as select 1 as n;
        create function f(n int) returns int language plpgsql
          as 'begin if n > 1 then raise serialization_failure; end if; return n; end';
        create materialized view v as select f(n) from t; update t set n = 2
        """);

    assertThat(staleViews(ViewChoices.NONE))
        .containsExactly("halcyon.public.v (its query fails with SQLSTATE 40001)");
  }

  @Test
  void aMaterializedViewThatWouldChangeIsNamedAndRefreshedOnlyOnRequest() {
    sql.run(
        """
        create table t as select 100 as n; create materialized view "Year end" as table t;
        create materialized view latest as table t; create view between_them as table latest;
        create materialized view copy as table between_them;
        create materialized view broken as select 1 / (n - 7) from t;
        create materialized view same as select '{}'::json as v, null as q, count(*) from t;
        create materialized view empty as table t with no data; update t set n = 7
        """);
    String rows = "select * from \"Year end\", latest, copy";
    String yearEnd = "halcyon.public.\"Year end\"";

    assertThat(staleViews(ViewChoices.NONE))
        .containsExactly(
            yearEnd + " (a refresh would change its rows)",
            "halcyon.public.broken (its query fails with SQLSTATE 22012)",
            "halcyon.public.copy (it reads another of these)",
            "halcyon.public.latest (a refresh would change its rows)");
    assertThatThrownBy(() -> staleViews(new ViewChoices(List.of("*"), List.of("halcyon.pub"))))
        .hasMessageContaining("no materialized view matches halcyon.pub");
    assertThat(sql.run(rows)).containsExactly("100,100,100");

    List<String> kept = List.of(yearEnd, "halcyon.public.broken");
    assertThat(staleViews(new ViewChoices(List.of("halcyon"), kept))).isEmpty();
    assertThat(sql.run(rows)).containsExactly("100,7,7");
  }

  @Test
  void materializedViewsAreRefreshedAfterTheirSourcesAndByTheirOwners() {
    sql.run(
        """
        create table t (v text); insert into t values ('sec' || 'ret'), ('kept');
        create view between_them as select v from t;
        create materialized view outer_one as table between_them;
        create materialized view inner_one as table t;
        create or replace view between_them as select v from inner_one;
        create materialized view empty as table t with no data;
        create role plain; create materialized view who as select current_user::text;
        alter materialized view who owner to plain; delete from t where v <> 'kept'
        """);
    assertThat(stored()).contains("secret");

    assertThat(erased()).doesNotContain("secret");
    assertThat(sql.run("select v, who.* from outer_one, who")).containsExactly("kept,plain");
    assertThat(sql.run("select matviewname from pg_matviews where not ispopulated"))
        .containsExactly("empty");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter role all set search_path = app",
        "alter role all set search_path = public; alter database halcyon set search_path = app",
        "alter database halcyon set search_path = public; alter role keeper set search_path = app",
        "alter role keeper set search_path = public;"
            + " alter role keeper in database halcyon set search_path = app"
      })
  void aMaterializedViewIsRefreshedWithTheSettingsOfItsOwner(String settings) {
    sql.run(
        """
        create role keeper; create schema app authorization keeper;
        create table app.src as select 1 as i; create table public.src as select 999 as i;
        grant select on app.src, public.src to keeper;
        create function app.f() returns setof int language sql as 'select i from src';
        create materialized view app.m as
          select app.f() as i, timestamptz '2020-01-01 20:00+00'::date::text as day;
        alter materialized view app.m owner to keeper;
        alter role keeper set timezone = 'Asia/Tokyo';
        alter role keeper set default_transaction_read_only = on
        """);
    sql.run(settings);

    erasure().deleteCopies(engine.now());

    assertThat(sql.run("table app.m")).containsExactly("1,2020-01-02");
  }

  @Test
  void aMaterializedViewThatCannotBeRefreshedIsNamed() {
    sql.run("create table t as select 1 as n; create materialized view m as select 1 / n from t");
    sql.run("update t set n = 0");

    assertThatThrownBy(this::erased)
        .hasMessageContaining(
            "materialized view halcyon.public.m may still hold deleted data: division by zero");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create table t (n int)",
        "create table t (n int) partition by list (n); create table p partition of t default"
      })
  void theFormerDefaultOfAColumnStaysOnlyWhileARowHasIt(String table) {
    sql.run(table + "; insert into t values (1), (2), (3)");
    sql.run("alter table t add v text default 'secret', add w text default 'kept'");
    sql.run("alter table t alter v drop default, alter w drop default");
    sql.run("delete from t where n = 1; update t set v = null where n = 2");
    erased();
    assertThat(sql.run("select v from t where n = 3")).containsExactly("secret");

    sql.run("update t set v = 'other' where n = 3");

    assertThat(erased()).doesNotContain("secret");
    assertThat(sql.run("select n, coalesce(v, 'none'), w from t order by n"))
        .containsExactly("2,none,kept", "3,other,kept");
  }

  @Test
  void theCentroidsOfDeletedVectorsAreReplaced() {
    sql.run("create extension vector; create table t (n int primary key, v vector(2))");
    sql.run("insert into t select n, '[1234.5,1234.5]' from generate_series(1, 5001) n");
    sql.run("create index on t using ivfflat (v)");
    sql.run("delete from t; insert into t values (1, '[1,2]')");
    byte[] bytes = ByteBuffer.allocate(Float.BYTES).putFloat(1234.5f).array();
    String coordinate = new String(bytes, ISO_8859_1);
    String reversed = new StringBuilder(coordinate).reverse().toString();
    assertThat(stored()).containsAnyOf(coordinate, reversed);

    assertThat(erased()).doesNotContain(coordinate, reversed);
    assertThat(sql.run("select n from t order by v <-> '[0,0]' limit 1")).containsExactly("1");
  }

  static Stream<String> tablesThatStoreAContact() {
    return Stream.of(
        "create table t as select @ as v",
        "create table t as select array[[@, null], [@, row(null, null, null)::contact]] as v",
        "create domain d as contact; create table t as select (@)::d as v",
        "create domain d as contact[]; create table t as select array[@]::d as v",
        """
        create type inside as (n int, c contact[]); create type outside as (i inside, s text);
        create table t as select array[row(row(1, array[@]), 'kept')::outside] as v\
        """,
        "create table u (c contact); create table t as select row(@)::u as v",
        "create table t (v contact primary key, n int unique); insert into t values (@, 1)",
        "create table t as select @ as v; create index on t (v)",
        "create table t as select array[@] as v; create index on t using gin (v)",
        "create table t as select @ as v; create index on t ((array[v]))",
        "create table t as select 1 as n, @ as v; create index on t (n) include (v)",
        """
        create table t (k numeric primary key, n int, v contact, unique (n) include (v) deferrable);
        insert into t values (1.50, 1, @), (2, null, @)\
        """,
        """
        create table t (n int, v contact) partition by list (n);
        create table p partition of t default; create index on t (n) include (v);
        insert into t values (1, @)\
        """,
        """
        create table u as select @ as v; create materialized view t as table u;
        create index on t ((1)) include (v)\
        """,
        "create table t as select @ as v from generate_series(1, 500); analyze t",
        "create table t as select 1 as n; alter table t add v contact default @",
        "create table t (v contact default '(north,secret,7)'); insert into t default values",
        """
        create table t (v contact, w contact[] generated always as (array[v]) stored);
        insert into t values (@)\
        """,
        // Out of line, with little, much or nothing left.
        """
        create table t (n int, v contact, s text);
        insert into t values (1, row('a', repeat('secret', 300000), 1), ''),
          (2, row(repeat('ab', 700000), 'secret', 2), repeat('cd', 700000)),
          (3, row(null, repeat('secret', 300000), null), null),
          (4, row(repeat('ef', 700000), null, 4), null)\
        """);
  }

  @ParameterizedTest
  @MethodSource("tablesThatStoreAContact")
  void aDroppedAttributeIsErased(String tables) {
    assertErased(
        "create type contact as (town text, phone text, floor int)",
        tables,
        "alter type contact drop attribute phone");
  }

  @ParameterizedTest
  @MethodSource("tablesThatStoreAContact")
  void aDroppedColumnOfAStoredRowTypeIsErased(String tables) {
    assertErased(
        "create table contact (town text, phone text, floor int)",
        tables,
        "alter table contact drop column phone");
  }

  private void assertErased(String type, String tables, String drop) {
    sql.run(type);
    sql.run(tables.replace("@", "row('north', 'secret', 7)::contact"));
    assertThat(stored().contains("secret")).isTrue();
    sql.run(drop);
    String rows = "select md5(t::text) from t order by 1";
    List<String> before = sql.run(rows);

    assertThat(erased().contains("secret")).isFalse();

    assertThat(sql.run(rows)).isNotEmpty().isEqualTo(before);
  }

  @Test
  void aTableWithoutPartitionsLosesTheStatisticsOfItsLastOne() {
    sql.run("create table p (v text) partition by list (v); create table q partition of p default");
    sql.run("insert into p values ('secret'), ('secret'); analyze p; drop table q");
    assertThat(stored()).contains("secret");

    assertThat(erased()).doesNotContain("secret");
    sql.run("analyze p");
  }

  @Test
  void anIndexLosesADroppedAttributeThatAnUpdateHasRemovedFromTheRow() {
    sql.run(
        """
        create type contact as (town text, phone text);
        create table t (k int primary key, n int, other int, v contact);
        create index on t (n) include (v);
        insert into t values (1, 2, 3, row('north', 'secret'))\
        """);
    sql.run("alter type contact drop attribute phone");
    sql.run("update t set other = 4 where n = 2 returning *");

    assertThat(erased()).doesNotContain("secret");

    assertThat(sql.run("set enable_seqscan = off; select k, v from t where n = 2"))
        .containsExactly("1,(north)");
  }

  @Test
  void theRecordThatReplacesMovedRowsStaysWithAColocatedTable() {
    sql.run("create table t (k text primary key) with (placement = colocated)");
    sql.run("insert into t values ('a')");
    sql.run("update t set k = 'secret'");
    sql.run("update t set k = 'b'");
    assertThat(stored()).contains("secret");

    assertThat(erased()).doesNotContain("secret");

    assertThat(sql.storage.committed().keySet().stream())
        .filteredOn(key -> StoredKey.indexNumber(key) == CatalogIndex.MOVED_ROWS.number())
        .extracting(StoredKey::token)
        .containsExactly(ColocationGroups.token(DatabaseDescriptor.FIRST.colocationGroup()));
  }

  @Test
  void anAttributeThatIsAddedDuringAnErasureKeepsItsValues() {
    sql.run(
        """
        create type contact as (town text, phone text);
        create table t as select row('north', 'secret')::contact as v\
        """);
    sql.run("alter type contact drop attribute phone");
    CatalogSnapshot earlier = new CatalogCache(sql.storage).current();
    TableDescriptor table =
        earlier
            .tablesUsing(
                earlier.all().stream()
                    .filter(each -> each.name().equals("contact"))
                    .findFirst()
                    .orElseThrow())
            .getFirst();
    var fields = new DroppedFields(table, earlier);
    EntryLayout rows = fields.affectedIndexes().getFirst();
    List<byte[]> keys =
        List.copyOf(
            sql.storage.committed().subMap(rows.all().start(), rows.all().toBefore()).keySet());
    sql.run("alter type contact add attribute mail text");
    sql.run("update t set v.mail = 'new'");

    sql.storage.update(each -> new DroppedValueRemover(fields, rows).strip(each, keys));

    assertThat(keys).hasSize(1);
    assertThat(sql.run("table t")).containsExactly("(north,new)");
  }

  @Test
  void anAttributeThatACascadeHasDroppedIsErased() {
    assertErased(
        "create domain number as text; create type contact as (town text, phone number, floor int)",
        "create table t as select @ as v",
        "drop domain number cascade");
  }

  @Test
  void aFailedJobLosesTheRowInItsErrorAndItsBackfillIsAwaited() {
    sql.run("create table t as select 'secret' as v from generate_series(1, 6000)");
    SqlErasure earlier = erasure();
    assertThat(sql.ask("alter table t add unique (v)").error()).isNotNull();
    assertThat(sql.storage.readSnapshot(JobStore::jobs).toString()).contains("secret");
    assertThat(earlier.hasEarlierShadowStorage()).isFalse();
    assertThat(erasure().hasEarlierShadowStorage()).isTrue();

    erasure().deleteCopies(engine.now());

    assertThat(sql.storage.readSnapshot(JobStore::jobs).toString())
        .contains("23505")
        .doesNotContain("secret");
  }

  @Test
  void aSampleFromBeforeAnErasureIsNotStored() {
    sql.run("create table t as select 'secret' as v");

    erasure().deleteCopies(Long.MAX_VALUE);

    assertThat(sql.ask("analyze t").error())
        .extracting(error -> error.sqlState())
        .isEqualTo("40001");
    assertThat(sql.run("select * from pg_stats where tablename = 't'")).isEmpty();
  }
}
