package io.halcyon.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What one session's recorded answers cannot show: other sessions, privileges, the texts of dumps,
/// and refusals.
class StoredSqlTest {
  private final SessionRunner sql = new SessionRunner();

  @Test
  void anotherSessionsPreparedStatementsKeepTheirFunction() {
    sql.run("create function f() returns int language sql as 'select 1'");
    sql.run("create view v as select f(); create table t (n int default f())");
    SessionRunner other = new SessionRunner(sql.storage);
    other.run("prepare ask as table v; prepare put as insert into t default values returning n");
    other.run("execute ask; execute put");

    sql.run("alter function f rename to g");
    sql.run("create function f() returns int language sql as 'select 2'");

    assertThat(other.run("execute ask")).containsExactly("1");
    assertThat(other.run("execute put")).containsExactly("1");
  }

  @Test
  void anotherSessionsTemporaryViewNeverCallsTheFunctionThatTakesTheName() {
    sql.run("create function f() returns int language sql as 'select 1'");
    SessionRunner other = new SessionRunner(sql.storage);
    other.run("create temp view v as select f()");
    sql.run("create temp view own as select f()");

    sql.run("alter function f rename to g");
    sql.run("create function f() returns int language sql as 'select 2'");

    assertThat(other.run("table v")).containsExactly("1");
    assertThat(sql.run("table own")).containsExactly("1");
  }

  @Test
  void anotherSessionsTemporaryObjectsFollowLabelsAndKeepTheirOverload() {
    sql.run("create function f(bigint) returns int return 1; create type e as enum ('a', 'b')");
    SessionRunner other = new SessionRunner(sql.storage);
    other.run(
        """
        create temp view v as select f(1), 'a'::e::text;
        create temp table t (n int default f(1), label e default 'a' check (label = 'a'));
        create function pg_temp.g() returns text return f(1) || 'a'::e::text;
        insert into t default values;
        alter table t add later e default 'b';
        """);

    sql.run("create function f(int) returns int return 2; alter type e rename value 'a' to 'z'");
    assertThat(other.run("table v")).containsExactly("1,z");
    sql.run("alter type e rename value 'b' to 'a'");
    other.run("insert into t default values");

    assertThat(other.run("table t")).containsExactly("1,z,a", "1,z,a");
    assertThat(other.run("select *, pg_temp.g() from v")).containsExactly("1,z,1z");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return 'a'::e::text = $1",
        "return (row('a')::holder).label::text = $1",
        "language sql as $$ select 'a'::e::text = $1 $$",
        "language plpgsql as $$ declare h holder = row('a'); begin return h.label::text = $1; end $$"
      })
  void aLabelThatAnIndexedFunctionMaySeeIsNotRenamed(String body) {
    sql.run("create type e as enum ('a'); create type holder as (label e)");
    sql.run("create type unused as enum ('a')");
    sql.run("create function f(text) returns boolean immutable " + body);
    sql.run("create table t (s text); create index i on t (f(s)); insert into t values ('a')");

    assertThat(sql.sqlState("alter type e rename value 'a' to 'z'")).isEqualTo("0A000");
    assertThat(sql.sqlState("alter type unused rename value 'a' to 'z'")).isNull();
  }

  @Test
  void norIsALabelThatAnIndexPassesToAPolymorphicFunction() {
    sql.run("create type e as enum ('a')");
    sql.run("create function f(anyenum) returns text immutable language sql as 'select $1::text'");
    sql.run("create table t (s text); create index on t ((s || f('a'::e)))");

    assertThat(sql.sqlState("alter type e rename value 'a' to 'z'")).isEqualTo("0A000");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"alter table t alter w set default '(1,a,2)'", "create index on t (((w).k))"})
  void aCascadeDropsAColumnAndAFieldOfTheSameTable(String dependent) {
    sql.run("create type e as enum ('a'); create type c as (x int, k e, y int)");
    sql.run("create table t (id int primary key, w c, v e); " + dependent);
    sql.run("insert into t values (1, '(1,a,2)', 'a')");

    sql.run("drop type e cascade");

    assertThat(sql.run("table t")).containsExactly("1,(1,2)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter type e rename to other",
        "alter domain d rename to other",
        "alter collation co rename to other",
        "drop domain d",
        "drop collation co"
      })
  void whatAnIndexedQuotedBodyNamesKeepsItsName(String change) {
    sql.run(
        """
        create type e as enum ('a'); create domain d as text; create collation co from "C";
        create function f(text) returns boolean immutable language sql
          as $$ select $1::e = 'a' and $1::d collate co < 'B' $$;
        create table t (s text); create index on t (f(s));
        create type unrelated as enum ('a'); alter type unrelated rename to renamed;
        """);

    assertThat(sql.sqlState(change)).isEqualTo("2BP01");
  }

  @Test
  void anOverloadThatTakesNoConcurrentCallCommits() {
    sql.run("create function f(bigint) returns int return 1");

    new EngineRunner(sql.storage)
        .block(
            () -> sql.run("create view v as select f(1)"),
            "create function f(text) returns int return 2",
            "meanwhile");

    assertThat(sql.run("select *, f('') from v")).containsExactly("1,2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"k", "(k is null)"})
  void aCascadeDropsATableWithTheColumnOfItsPartitionKey(String key) {
    sql.run("create schema s; create type s.e as enum ('a')");
    sql.run("create table t (n int, k s.e) partition by list (%s)".formatted(key));
    sql.run("create table rest partition of t default");

    assertThat(sql.sqlState("drop type s.e")).isEqualTo("2BP01");
    sql.run("drop schema s cascade");

    assertThat(sql.run("select to_regclass('t') is null and to_regclass('rest') is null"))
        .containsExactly("t");
  }

  @Test
  void anotherRolesViewBlocksNoRename() {
    sql.run("create role author; create role reader; grant create on schema public to public");
    sql.run("set role author; create function f() returns int language sql as 'select 1'");
    sql.run("set role reader; create view v as select f()");

    assertThat(sql.sqlState("alter function f rename to g")).isEqualTo("42501");
    sql.run("set role author; alter function f rename to g");

    sql.run("set role reader");
    assertThat(sql.run("table v")).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from t",
        "select a, c from t join u using (a)",
        "select * from t natural join u",
        "select * from rows from (rows_of_t(), generate_series(7, 7)) with ordinality s (x, y, z)",
        "select j::text from u x left join (t join u using (a)) j on false",
        "select c from t, u where t.a = 1",
        "select f(a), f(n => 2) as named from t order by f"
      })
  void theDefinitionRecreatesARewrittenView(String query) {
    sql.run(
        """
        create table t as select 1 as a; create table u as select 1 as a, 5 as c;
        create function f(n bigint) returns int language sql as 'select 7';
        create function g(n int) returns int language sql as 'select 8';
        create function rows_of_t() returns setof t language sql as 'select * from t';
        """);
    sql.run("create view v as " + query);
    var expected = sql.ask("table v");

    sql.run("alter table t rename a to c; alter function f rename to g; alter table t add y int");
    sql.run("create view copy as " + sql.run("select pg_get_viewdef('v')").getFirst());

    assertThat(sql.ask("table v")).isEqualTo(expected);
    assertThat(sql.ask("table copy")).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table t rename a to b",
        "alter table t rename to other",
        "alter function f rename to other",
        "alter type e rename to other",
        "alter type c rename attribute x to other",
        "alter schema s rename to other",
        "create function s.f(bigint) returns int return 2"
      })
  void aRenameOrAnOverloadWritesNoOtherText(String change) {
    sql.run(
        """
        create schema s; set search_path = s; create type e as enum ('a'); create type c as (x int);
        create function f(int) returns int return 1;
        create table t (a int); create view v as select *, f(a), 'a'::e, ('(1)'::c).x from t;
        create table u (k int default f(1)); create policy p on u using (k in (table t));
        create function g() returns int return (select max(f(a)) from t);
        """);
    List<String> before = storedTexts();

    sql.run(change);

    assertThat(storedTexts()).containsAll(before);
  }

  private List<String> storedTexts() {
    return sql.storage.readSnapshot(CatalogStore::load).all().stream()
        .flatMap(each -> StoredTexts.sqlOf(each).stream())
        .toList();
  }

  @Test
  void aTemporaryTableNeverCallsALaterFunctionOfTheSameName() {
    sql.run("create function f() returns int return 1");
    SessionRunner other = new SessionRunner(sql.storage);
    other.run("create temp table t (n int default f())");

    sql.run("drop function f; create function f() returns int return 2");

    assertThat(other.sqlState("insert into t default values")).isEqualTo("42883");
  }

  @ParameterizedTest
  @ValueSource(strings = {"table {o%d}", "table \"\0o%d\""})
  void noStatementCanNameAnObjectByItsId(String query) {
    sql.run("create table t (k int)");
    int id = Integer.parseInt(sql.run("select 't'::regclass::oid").getFirst());

    assertThat(sql.sqlState(query.replace("%d", Integer.toString(id)))).isIn("42601", "22021");
  }
}
