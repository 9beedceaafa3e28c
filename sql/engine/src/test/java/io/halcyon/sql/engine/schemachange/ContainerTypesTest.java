package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.restore.TableRestore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Composite columns and user-defined ranges, where the recorded sessions cannot compare them with
/// PostgreSQL.
class ContainerTypesTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner sql = new SessionRunner(storage);

  @Test
  void droppingAnAttributeIsRefusedIfItMakesKeysEqual() {
    sql.run("create type pair as (a int, b int); create table t (p pair primary key)");
    sql.run("insert into t values ((1, 1)::pair), ((1, 2)::pair)");
    assertThat(sql.sqlState("alter type pair drop attribute b")).isEqualTo("23505");
    sql.run("alter type pair drop attribute a");
    assertThat(sql.run("select p::text from t where p = row(2)::pair")).containsExactly("(2)");
  }

  @Test
  void aNewAttributeRebuildsAPartialIndexThatTestsAllFields() {
    sql.run(
        "create type pair as (a int, b int); create table t (id int primary key, k int, p pair)");
    sql.run(
        "create unique index on t (k) where p is not null; insert into t values (1, 1, (1, 1))");
    sql.run("alter type pair add attribute c int");
    sql.run("insert into t values (2, 1, (1, 1, 1))");
    assertThat(sql.run("select id from t where k = 1 and p is not null")).containsExactly("2");
  }

  @Test
  void aTypeIsNotChangedUnderItsDependents() {
    sql.run("create type pair as (a int, b int); create table t (p pair)");
    sql.run("create view v as select (p).a from t; create index on t (((p).b))");
    assertThat(sql.sqlState("alter type pair drop attribute a")).isEqualTo("2BP01");
    assertThat(sql.sqlState("alter type pair drop attribute b")).isEqualTo("2BP01");
    assertThat(sql.sqlState("drop type pair")).isEqualTo("2BP01");
    sql.run(
        "create type span as range (subtype = int); create view w as select isempty(span(1, 2))");
    assertThat(sql.sqlState("drop type span")).isEqualTo("2BP01");
    sql.run("drop schema public cascade");
  }

  @Test
  void theOwnerOfATypeAltersItDespiteOthersTables() {
    sql.run("create role a; create role b; grant all on schema public to a, b");
    sql.run("set role a; create type pair as (a int, b int); create table r (x int)");
    sql.run(
        "set role b; create table t (p pair default '(1,2)', r r); insert into t default values");
    assertThat(sql.sqlState("alter type pair add attribute c int")).isEqualTo("42501");
    assertThat(sql.sqlState("alter table r add y int")).isEqualTo("42501");
    sql.run("set role a; alter type pair add attribute c int; alter table r add y int");
    assertThat(sql.run("set role b; select p::text from t")).containsExactly("(1,2,)");
  }

  @Test
  void copyChecksTheDomainsOfFieldsInBothFormats() {
    sql.run("create domain d as int; create type one as (n d); create table t (o one)");
    sql.run("insert into t values (row(-1)::one); copy t to stdout (format binary); drop table t");
    sql.run("alter domain d add check (value > 0); create table t (o one)");
    sql.toCopy.add(sql.copied.toByteArray());
    assertThat(sql.sqlState("copy t from stdin (format binary)")).isEqualTo("23514");
    sql.toCopy.clear();
    sql.toCopy.add("(-1)\n".getBytes(StandardCharsets.UTF_8));
    assertThat(sql.sqlState("copy t from stdin")).isEqualTo("23514");
  }

  @Test
  void shardsFilterRowsWithContainerColumns() {
    sql.run(
        """
        create type mood as enum ('low', 'high'); create type span as range (subtype = uuid);
        create type pair as (m mood, tags text[]); create table t (id int primary key, n int, s span[]);
        insert into t select i, i % 50, '{empty}' from generate_series(1, 200) i;
        alter table t add p pair default '(high,{x})'
        """);
    String query = "select p::text || s::text from t where n = 7";
    assertThat(sql.run(query)).hasSize(4).containsOnly("(high,{x}){empty}");
    storage.evaluates = false;
    assertThat(sql.run(query)).hasSize(4).containsOnly("(high,{x}){empty}");
  }

  @Test
  void aRestoredTableBringsItsTypes() {
    sql.run(
        """
        create type span as range (subtype = time); create domain d as int;
        create type pair as (gone int, n d, m span_multirange); alter type pair drop attribute gone;
        create table r (x int);
        create table t (p pair[], r r, a time, b time, exclude using gist (span(a, b) with &&))
        """);
    SavedCatalog saved =
        SavedCatalog.read(
            storage.committed().entrySet().stream()
                .filter(row -> SavedCatalog.contains(row.getKey()))
                .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
                .toList());
    sql.run("drop table r, t; drop type pair");
    assertThatThrownBy(() -> new TableRestore(saved, List.of("t")).begin(storage))
        .hasMessageContaining("restore both");
    TableRestore restore = new TableRestore(saved, List.of("t", "r"));
    sql.run("create type pair as (n d, m span_multirange)");
    assertThatThrownBy(() -> restore.begin(storage)).hasMessageContaining("defined differently");
    sql.run("drop type pair, span");

    Map<Integer, Integer> numbers = restore.begin(storage);
    storage.update(transaction ->
        assertThat(restore.finish(transaction, restore.inspect(storage, numbers))).hasSize(2));

    assertThat(
            new SessionRunner(storage)
                .run(
                    "insert into t (p[1].m, r.x, a, b) values ('{}', 1, '01:00', '02:00') returning t::text"))
        .containsExactly("(\"{\"\"(,{})\"\"}\",\"(1)\",01:00:00,02:00:00)");
  }
}
