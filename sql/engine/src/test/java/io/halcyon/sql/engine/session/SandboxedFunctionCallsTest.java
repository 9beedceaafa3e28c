package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What an index has stored stays what its functions return, where PostgreSQL takes their makers'
/// word for it (docs/internals/catalog-and-ddl.md#stored-expressions).
class SandboxedFunctionCallsTest {
  private static final String REPLACE =
      "create or replace function inner_one(i int) returns int immutable return i + 1";

  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void schema() {
    session.run(
        """
        create type mood as enum ('good');
        create table t (id int primary key, at timestamptz, m mood);
        insert into t values (1, '2020-01-01 23:00Z', 'good');
        create view constant as select 1 as one;
        create sequence s;
        create function inner_one(i int) returns int immutable return i;
        create function outer_one(i int) returns int immutable language plpgsql as 'begin return inner_one(i); end'
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "now()",
        "current_date",
        "clock_timestamp()",
        "random()",
        "nextval('s')",
        "current_user",
        "current_setting('role')",
        "current_setting('app.' || i, true)",
        "(select count(*) from t)",
        "(table constant)",
        "(select count(*) from pg_class)",
        "age('2000-01-01'::date)",
        "pg_backend_pid()",
        "volatile_one()",
        "'t'::regclass",
        "json_populate_record(null::t, '{}')"
      })
  void aFunctionThatIsNotImmutableIsRefused(String value) {
    session.run("create function volatile_one() returns float8 return random()");
    session.run(
        "create function lie(i int) returns text immutable language sql as $$ select %s::text $$"
            .formatted(value));

    assertThat(session.sqlState("create index on t (lie(id))")).isEqualTo("0A000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"now()", "(select count(*) from t)", "(table missing)", "volatile_one()"})
  void aHandlerCannotCatchARefusal(String value) {
    session.run("create function volatile_one() returns float8 return random()");
    session.run(
        """
        create function hide(i int) returns text immutable language plpgsql
        as $$ begin return %s::text; exception when others then return null; end $$
        """
            .formatted(value));
    String state = value.contains("missing") ? "42P01" : "0A000";

    assertThat(session.sqlState("create unique index on t (hide(id))")).isEqualTo(state);
    session.run(
        "create table p (id int) partition by list (hide(id)); create table d partition of p default");
    assertThat(session.sqlState("insert into p values (1)")).isEqualTo(state);
  }

  @Test
  void indexFunctionsIgnoreTheWritersSettings() {
    session.run(
        """
        create function day(at timestamptz) returns text immutable return at::date::text;
        create index by_day on t (day(at), outer_one(id));
        create schema other
        """);

    session.run("set timezone = 'Asia/Tokyo'; set search_path = other");
    session.run(
        "insert into public.t values (2, '2020-01-01 23:00Z'); delete from public.t where id = 1");

    assertThat(session.sqlState("select bt_index_check('public.by_day')")).isNull();
  }

  @Test
  void settingsOfOneCallDoNotReachTheNext() {
    session.run(
        """
        create function day(i int, at timestamptz) returns text immutable language plpgsql
          as $$ begin if i = 1 then set timezone = 'Asia/Tokyo'; end if; return at::date; end $$;
        insert into t select i, at from t, generate_series(2, 3) i;
        create unique index on t (day(id, at)) where id <> 3
        """);

    assertThat(session.ask("insert into t select 4, at from t where id = 1").error())
        .extracting(Answer.Failure::detail)
        .asString()
        .contains("=(2020-01-01)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create index on t (outer_one(id))",
        "create index on t (m) where outer_one(id) > 0",
        "alter table t add g int generated always as (outer_one(id)) stored"
      })
  void functionsThatStoredExpressionsCallCannotChange(String storing) {
    session.run(storing);

    for (String change :
        List.of(
            REPLACE,
            "create or replace function outer_one(i int) returns int immutable return 0",
            "alter function inner_one strict",
            "alter function outer_one set search_path = ''",
            "alter function inner_one rename to another",
            "create function inner_one(i smallint) returns int return 0",
            "drop function inner_one")) {
      assertThat(session.sqlState(change)).as(change).isEqualTo("2BP01");
    }
    assertThat(session.sqlState("alter type mood rename value 'good' to 'bad'")).isEqualTo("0A000");
    assertThat(session.sqlState("drop table t; " + REPLACE)).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIndexAndAChangeOfItsFunctionDoNotBothCommit(boolean indexFirst) {
    SessionRunner other = new SessionRunner(session.storage);
    String index = "create index on t (outer_one(id))";

    // A serializable transaction would be replayed, and build the index again.
    session.run("begin isolation level read committed; " + (indexFirst ? REPLACE : index));
    other.run(indexFirst ? index : REPLACE);

    assertThat(session.sqlState("commit")).isEqualTo("40001");
  }

  @Test
  void indexFunctionsRunWithTheTableOwnersPrivileges() {
    session.run(
        "create role clerk; grant create on schema public to clerk; revoke execute on function inner_one from public");
    session.run("create index on t (outer_one(id)); grant insert on t to clerk; set role clerk");
    session.run("create table own (a int); create index on own (outer_one(a))");

    assertThat(session.sqlState("insert into t values (2)")).isNull();
    assertThat(session.sqlState("insert into own values (1)")).isEqualTo("42501");
  }

  @Test
  void typesThatIndexFunctionsNameCannotChange() {
    session.run(
        """
        create type cut as (a varchar(1), b int);
        create function head(i int) returns text immutable return ((i::text, 0)::cut).a;
        create index on t (head(id))
        """);

    assertThat(session.sqlState("alter type cut alter attribute a type text")).isEqualTo("2BP01");
  }

  @Test
  void anIndexOnATemporaryTableCannotPinAFunction() {
    session.run("create temporary table own (a int)");

    assertThat(session.sqlState("create index on own (outer_one(a))")).isEqualTo("0A000");
  }

  @Test
  void aFunctionWithDynamicSqlCannotBeIndexed() {
    session.run(
        "create function any_one() returns int immutable language plpgsql as $$ begin execute 'select 1'; return 1; end $$");

    assertThat(session.sqlState("create index on t ((id + any_one()))")).isEqualTo("0A000");
  }

  @Test
  void infiniteRecursionIsRefused() {
    session.run(
        "create function deep(i int) returns int immutable language plpgsql as 'begin return deep(i); end'");

    assertThat(session.sqlState("create index on t (deep(id))")).isEqualTo("54001");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          v::humor | alter type humor add value 'glad'
          v::humor[] | alter type humor add value 'glad'
          length(v)::small | alter domain small add check (value > 9)
          row(length(v))::sized | alter domain small drop constraint few
          to_json('sad'::humor) | create cast (humor as json) with function as_json
          """)
  void theTypesThatDecideAKeyCannotChange(String value, String change) {
    session.run(
        """
        create type humor as enum ('sad'); create domain small as int constraint few check (value < 3);
        create type sized as (n small); create table words (v text); insert into words values ('glad');
        create function as_json(humor) returns json immutable return '1'::json;
        create function tried(v text) returns text immutable language plpgsql
        as $$ begin return %s; exception when others then return null; end $$;
        create index by_try on words (tried(v))
        """
            .formatted(value));

    assertThat(session.sqlState(change)).isEqualTo("2BP01");
    session.run("drop index by_try");
    assertThat(session.sqlState(change)).isNull();
  }

  @Test
  void anEnumGetsLabelsBesideAFunctionThatCatchesNothing() {
    session.run(
        """
        create type humor as enum ('sad'); create table diary (m humor);
        create function shown(humor) returns text immutable language sql as 'select $1::text';
        create index on diary (shown(m))
        """);

    assertThat(session.sqlState("alter type humor add value 'glad'")).isNull();
  }
}
