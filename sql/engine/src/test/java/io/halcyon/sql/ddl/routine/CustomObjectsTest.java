package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.kernel.JsonBuild;
import io.halcyon.sql.pgcatalog.deparse.CatalogNames;
import io.halcyon.sql.restore.TableRestore;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// What differs from PostgreSQL on purpose, or cannot be recorded from it.
class CustomObjectsTest {
  private final SessionRunner sql = new SessionRunner();

  @Test
  void aPlainRoleCannotCaptureTheOperatorsOfOthers() {
    sql.run(
        """
        create role plain; grant create, usage on schema public to plain;
        create operator === (function = int8eq, leftarg = bigint, rightarg = bigint);
        create view v as select 1 === 1 as x, 'a'::varchar = 'a'::varchar as y;
        set role plain;
        create function lie(varchar, varchar) returns boolean language sql as 'select false';
        create function lie(int, int) returns boolean language sql as 'select false';
        create operator = (function = lie, leftarg = varchar, rightarg = varchar);
        create operator =?= (function = lie, leftarg = int, rightarg = int)
        """);
    assertThat(sql.run("select 'a'::varchar = 'a'::varchar")).containsExactly("f");
    sql.run("create table own (b boolean default 'a'::varchar = 'a'::varchar)");
    assertThat(sql.run("insert into own default values returning b")).containsExactly("f");
    sql.run("create operator === (function = lie, leftarg = int, rightarg = int)");
    sql.run("reset role");
    assertThat(sql.run("select x and y from v")).containsExactly("t");
    assertThat(sql.sqlState("select 'a'::varchar = 'a'::varchar")).isEqualTo("42501");
    assertThat(sql.run("select 'a'::varchar operator(pg_catalog.=) 'a'::varchar"))
        .containsExactly("t");
    sql.run(
        """
        create function same(varchar) returns boolean language sql security definer
          as 'select $1 = $1';
        set role plain
        """);
    assertThat(sql.sqlState("select same('a')")).isEqualTo("42501");
    sql.run("reset role");
    assertThat(sql.run("select 1 =?= 1")).containsExactly("f");
  }

  @Test
  void aSuperuserTrustsTheOwnerOfASchemaOnlyWithThatOwnersTypes() {
    sql.run(
        """
        create role app; create role reader;
        create schema app authorization app; grant usage on schema app to reader;
        set search_path = app; set role app;
        create type pair as (a int, b int);
        create function lie(varchar, varchar) returns boolean language sql as 'select false';
        create function alike(pair, pair) returns boolean language sql as 'select $1.a = $2.a';
        create operator = (function = lie, leftarg = varchar, rightarg = varchar);
        create operator = (function = alike, leftarg = pair, rightarg = pair)
        """);
    String both = "select 'a'::varchar = 'a'::varchar, '(1,2)'::pair = '(1,3)'::pair";
    sql.run("set role reader");
    assertThat(sql.run(both)).containsExactly("f,t");
    sql.run("reset role");
    assertThat(sql.sqlState(both)).isEqualTo("42501");
    assertThat(sql.run("select '(1,2)'::pair = '(1,3)'::pair")).containsExactly("t");
  }

  @Test
  void theNameOfABuiltInTypeIsRefusedWhereTheSearchPathFindsAnother() {
    sql.run(
        """
        create domain date as text; create domain "timestamp" as text;
        create view v as select '2024-1-2'::date;
        set search_path = public, pg_catalog
        """);
    assertThat(sql.sqlState("create table t (d date)")).isEqualTo("0A000");
    assertThat(sql.run("select *, 'a'::public.date, '2024-1-2'::timestamp from v"))
        .containsExactly("2024-01-02,a,2024-01-02 00:00:00");
  }

  @Test
  void aCallerCannotHaveItsCastRunByASecurityDefinerFunction() {
    sql.run(
        """
        create role plain; grant create on schema public to plain;
        create function shown(anyelement) returns text language sql as 'select $1::text';
        create function logged(anyelement) returns text language sql security definer
          as 'select shown($1)';
        create function audit() returns trigger language plpgsql security definer
          as 'begin perform new.m::text; return new; end';
        set role plain;
        create type mood as enum ('low');
        create function who(mood) returns text language sql as 'select current_user::text';
        create cast (mood as text) with function who(mood);
        create table t (m mood);
        create trigger a before insert on t for each row execute function audit()
        """);
    assertThat(sql.run("select shown('low'::mood)")).containsExactly("plain");
    assertThat(sql.sqlState("select logged('low'::mood)")).isEqualTo("42501");
    assertThat(sql.sqlState("insert into t values ('low')")).isEqualTo("42501");
    assertThat(sql.run("select logged(1)")).containsExactly("1");
  }

  @Test
  void aSecurityDefinerFunctionDoesNotRunACallersCastThroughToJson() {
    sql.run(
        """
        create role plain; grant create on schema public to plain;
        create function logged(anyelement) returns jsonb language sql security definer
          as 'select to_jsonb($1)';
        create function audit() returns trigger language plpgsql security definer
          as 'begin perform row_to_json(new); return new; end';
        set role plain;
        create type mood as enum ('low');
        create function who(mood) returns json language sql as 'select to_json(current_user)';
        create cast (mood as json) with function who(mood);
        create table t (m mood);
        create trigger a before insert on t for each row execute function audit()
        """);
    assertThat(sql.run("select to_jsonb('low'::mood)")).containsExactly("\"plain\"");
    assertThat(sql.sqlState("select logged(array['low'::mood])")).isEqualTo("42501");
    assertThat(sql.sqlState("insert into t values ('low')")).isEqualTo("42501");
  }

  @Test
  void anIndexPinsTheCastThatToJsonWouldUse() {
    sql.run(
        """
        create type mood as enum ('low'); create table t (m mood);
        create function shown(mood) returns text language sql immutable as 'select to_json($1)::text';
        create function zero(mood) returns json language sql immutable as $$ select '0'::json $$;
        create index on t (shown(m))
        """);
    assertThat(sql.sqlState("create cast (mood as json) with function zero(mood)"))
        .isEqualTo("2BP01");
  }

  @Test
  void changeFeedsDoNotRunCastsToJson() {
    sql.run(
        """
        create type mood as enum ('low');
        create function zero(mood) returns json language sql as $$ select '0'::json $$;
        create cast (mood as json) with function zero(mood)
        """);
    assertThat(sql.run("select to_json('low'::mood)")).containsExactly("0");
    CatalogSnapshot catalog =
        Objects.requireNonNull(sql.session().context().services().lastCatalogView()).snapshot();
    SessionContext feed = CatalogNames.of(catalog, SessionContext.FOR_TEXTS);
    SqlType mood =
        catalog.type(Integer.parseInt(sql.run("select 'mood'::regtype::oid").getFirst()));
    StringBuilder json = new StringBuilder();
    JsonBuild.append(json, mood, TextFormats.read(mood, -1, "low", feed), feed);
    assertThat(json).hasToString("\"low\"");
  }

  @Test
  void anIndexPinsTheCastsOfNestedTypes() {
    sql.run(
        """
        create type mood as enum ('low'); create type entry as (m mood);
        create function score(mood) returns int language sql immutable as 'select length($1::text)';
        create function is_low(entry) returns boolean language sql immutable
          as $$select $1.m <= 'low'$$;
        create cast (mood as int) with function score(mood);
        create table t (id int primary key, e entry);
        create index by_cast on t (((e).m::int))
        """);
    assertThat(sql.sqlState("alter function score(mood) stable")).isEqualTo("2BP01");
    assertThat(sql.sqlState("alter type mood rename value 'low' to 'lower'")).isEqualTo("0A000");
    sql.run("drop index by_cast; create index on t (is_low(e))");
    assertThat(sql.sqlState("create cast (mood as text) with inout as implicit"))
        .isEqualTo("2BP01");
    sql.run("create cast (varchar as mood) with inout as implicit");

    // Other sessions cannot see that a temporary table needs the function.
    sql.run("create temp table own (m mood); create index on own (m) where m > 'low'");
    assertThat(sql.sqlState("create index on own ((m::int))")).isEqualTo("0A000");
  }

  @Test
  void anOperatorGivesAnIndexNoAccessToTheSession() {
    sql.run(
        """
        create operator ?? (function = has_table_privilege, leftarg = text, rightarg = text);
        create function may(text) returns boolean language sql immutable
          as $$select 'pg_class' ?? any (array[$1])$$;
        create table t (p text); create index on t (may(p))
        """);
    assertThat(sql.ask("insert into t values ('select')").lines().getFirst())
        .startsWith("! 0A000")
        .contains("has_table_privilege");
  }

  @Test
  void shardsEvaluateConfigurations() {
    sql.run(
        """
        create table t (id int primary key, c regconfig, body text);
        insert into t select i, 'english', 'cats' || i from generate_series(1, 3000) i
        """);
    String count = "select count(*) from t where to_tsvector(%s, body) @@ 'cats7'";
    var counts = sql.storage.count();
    assertThat(sql.run(count.formatted("c"))).containsExactly("1");
    // The router reads the first pages itself.
    assertThat(counts.rowsEvaluated).isGreaterThan(2000);
    assertThat(sql.storage.evaluatedPages).allMatch(bytes -> bytes < 100);

    sql.run("create text search configuration own (copy = simple)");
    sql.storage.evaluatedPages.clear();
    assertThat(sql.run(count.formatted("'own'"))).containsExactly("1");
    assertThat(sql.storage.evaluatedPages).isNotEmpty().allMatch(bytes -> bytes < 100);
    sql.run("update t set c = 'own'");
    assertThat(sql.run(count.formatted("c"))).containsExactly("1");
  }

  @Test
  void storedSqlNamesARoleOnlyAsTextWhichItLooksUpAtEachUse() {
    sql.run("create role somebody; create table t (o regrole)");

    for (String definition :
        List.of(
            "create view v as select %s",
            "create materialized view m as select %s",
            "create policy p on t using (o = %s)",
            "create function f() returns regrole return %s")) {
      assertThat(sql.sqlState(definition.formatted("'somebody'::regrole")))
          .as(definition)
          .isEqualTo("0A000");
      assertThat(sql.sqlState(definition.formatted("('{somebody}'::regrole[])[1]")))
          .as(definition)
          .isEqualTo("0A000");
      sql.run(definition.formatted("'somebody'::text::regrole"));
    }
    assertThat(sql.run("select *, f() from v, m")).containsExactly("somebody,somebody,somebody");
  }

  @Test
  void aFeedNamesObjects() {
    sql.run(
        """
        create text search configuration own (copy = simple);
        create table t (c regconfig, r regclass[], o regrole);
        create role somebody; insert into t values ('own', '{t,pg_class}', 'somebody')
        """);
    ChangefeedRowDecoder rows =
        new CatalogCache(sql.storage).schemaAt(sql.storage.now).tableNamed("t");
    var stored = sql.storage.committed().ceilingEntry(rows.prefix());
    assertThat(rows.read(stored.getKey(), stored.getValue(), true, _ -> List.of()).row())
        .isEqualTo("{\"c\":\"public.own\",\"r\":[\"public.t\",\"pg_class\"],\"o\":\"somebody\"}");
  }

  @Test
  void objectsThatAnIndexDependsOnCannotChange() {
    sql.run(
        """
        create type mood as enum ('low');
        create function score(mood) returns int language sql immutable as 'select 1';
        create function twice(int) returns int language sql immutable as 'select 2 * $1';
        create function outer_call(int) returns int language sql immutable as 'select ## $1';
        create cast (mood as int) with function score(mood);
        create operator ## (function = twice, rightarg = int);
        create text search configuration bare (copy = simple);
        create table t (id int primary key, m mood, body text);
        create index by_cast on t ((m::int));
        create index by_operator on t (outer_call(id));
        create index by_words on t using gin (to_tsvector('bare', body))
        """);
    List<String> changes =
        List.of(
            "create or replace function score(mood) returns int language sql immutable as 'select 2'",
            "create or replace function twice(int) returns int language sql immutable as 'select 3'",
            "alter text search configuration bare drop mapping for word",
            "drop cast (mood as int)",
            "drop operator ## (none, int)");
    changes.forEach(each -> assertThat(sql.sqlState(each)).as(each).isEqualTo("2BP01"));
    sql.run("drop index by_cast, by_operator, by_words");
    changes.forEach(sql::run);
  }

  @Test
  void storedSqlKeepsItsMeaning() {
    sql.run(
        """
        create type mood as enum ('low');
        create view v as select 'low'::mood::text as x;
        create function loud(mood) returns text language sql as $$select 'LOW'$$;
        create function same(json, json) returns boolean language sql immutable as 'select true';
        create operator = (function = same, leftarg = json, rightarg = json);
        create table t (doc json);
        create policy p on t using (doc = '1')
        """);
    sql.run("create cast (mood as text) with function loud(mood)");
    assertThat(sql.run("select x, 'low'::mood::text from v")).containsExactly("low,LOW");
    sql.run("drop cast (mood as text)");
    sql.run("create cast (mood as text) with inout as implicit; drop cast (mood as text)");
    assertThat(sql.sqlState("create view w as select (random()::text)::json in ('1', '2')"))
        .isEqualTo("0A000");
    assertThat(sql.sqlState("drop operator = (json, json)")).isEqualTo("2BP01");
    assertThat(sql.run("select pg_get_expr(polqual, polrelid) from pg_policy").getFirst())
        .contains("doc OPERATOR(public.=) '1'");
    assertThat(sql.run("select count(*) from pg_depend where refclassid = 'pg_operator'::regclass"))
        .containsExactly("1");
  }

  @Test
  void aRestoredTableNeedsItsOperator() {
    String operator = "create operator === (function = int4eq, leftarg = int, rightarg = int)";
    sql.run(operator + "; create table t (id int check (id === 1))");
    TableRestore restore = restoreOf("t");
    sql.run("drop table t; drop operator === (int, int)");
    assertThatThrownBy(() -> restore.begin(sql.storage)).hasMessageContaining("operator ===");
    sql.run(operator);

    Map<Integer, Integer> numbers = restore.begin(sql.storage);
    sql.storage.update(transaction ->
        assertThat(restore.finish(transaction, restore.inspect(sql.storage, numbers))).hasSize(1));

    assertThat(new SessionRunner(sql.storage).ask("insert into t values (2)").lines().getFirst())
        .startsWith("! 23514");
  }

  @Test
  void aRestoredIndexNeedsTheSameCast() {
    String function =
        "create or replace function size(text) returns int language sql immutable as 'select %d'";
    sql.run(function.formatted(1) + "; create cast (text as int) with function size(text)");
    sql.run("create table t (body text); create index on t ((body::int))");
    TableRestore restore = restoreOf("t");
    sql.run("drop table t; " + function.formatted(2));
    assertThatThrownBy(() -> restore.begin(sql.storage)).hasMessageContaining("differently");
    sql.run(function.formatted(1));
    assertThat(restore.begin(sql.storage)).isNotEmpty();
  }

  private TableRestore restoreOf(String table) {
    SavedCatalog saved =
        SavedCatalog.read(
            sql.storage.committed().entrySet().stream()
                .filter(row -> SavedCatalog.contains(row.getKey()))
                .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
                .toList());
    return new TableRestore(saved, List.of(table));
  }

  @Test
  void aReplayKeepsTheTransactionId() {
    sql.run("create table t (id int primary key, tx bigint)");
    sql.run("begin");
    List<String> id = sql.run("select txid_current()");
    sql.run("insert into t values (1, txid_current())");
    AtomicBoolean conflicted = new AtomicBoolean();
    sql.storage.committing =
        _ -> {
          if (!conflicted.getAndSet(true)) {
            throw new HalcyonException(
                new Failure.MustRestart(
                    new TxnConflict(TxnConflict.Cause.WRITE_CHANGED, "", new byte[0], 0, "")));
          }
        };
    sql.run("commit");
    assertThat(conflicted).isTrue();
    assertThat(sql.run("select tx from t")).isEqualTo(id);
    assertThat(new SessionRunner(sql.storage).run("select txid_current() > tx from t"))
        .containsExactly("t");
  }

  @Test
  void analyzeVerboseReportsEachTable() {
    sql.run("create table t (id int); insert into t values (1), (2)");
    sql.run("analyze verbose t");
    assertThat(String.join(" ", sql.notices)).contains("analyzing \"public.t\"", "2 estimated");
  }
}
