package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StandardBodyTest {
  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return (select n from t)",
        "return (table t)",
        "return g()",
        "return (with t as (select n from t) table t)",
        "begin atomic update t set n = n returning n; end",
        "begin atomic delete from t returning t.n; end",
        "begin atomic insert into t values (0) returning n + (select min(n) from t); end",
        "begin atomic with t as (select 0 as n) update t set n = n returning n; end"
      })
  void aCallerCannotSubstituteItsOwnObjects(String body) {
    sql.run("create table t as select 1 as n; create function g() returns int return 1");
    sql.run("create function f() returns int " + body);
    sql.run("create schema own; set search_path = own, public");
    sql.run("create temp table t as select 2 as n; create function g() returns int return 2");

    assertThat(sql.run("select f()")).containsExactly("1");
    assertThat(sql.run("table t")).containsExactly("2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return a + nextval('s.numbers') * 0",
        "return (select count(*) from s.t natural join s.u)",
        "begin atomic select count(*) from (table s.t) x, s.u where x.n = a and m = 2; end",
        "begin atomic insert into s.t values (a) on conflict (abs(n)) where n > 0 do nothing;"
            + " select count(*) from s.t; end",
        "begin atomic with gone as (delete from s.u where n < 0 returning *)"
            + " update s.t set n = n returning *; end"
      })
  void theDefinitionRecreatesTheFunction(String body) {
    sql.run(
        """
        create schema s; create sequence s.numbers;
        create table s.t as select 1 as n; create table s.u as select 1 as n, 2 as m;
        create unique index on s.t (abs(n)) where n > 0;
        """);
    sql.run("create function f(a int) returns bigint " + body);
    sql.run("alter table s.t add m int, add a int");
    String definition = definition();

    sql.run("drop function f; set search_path = ''; " + definition + "; reset search_path");

    assertThat(sql.notices).isEmpty();
    assertThat(definition()).isEqualTo(definition).doesNotContain("$function$", "pg_catalog");
    assertThat(sql.run("select f(1)")).containsExactly("1");
    assertThat(sql.sqlState("drop schema s")).isEqualTo("2BP01");
  }

  private String definition() {
    return sql.run("select pg_get_functiondef('f'::regproc)").getFirst();
  }

  @Test
  void aDumpNamesTheSchemaOfAnExtensionsOperator() {
    sql.run("create extension citext; create function f(a citext) returns boolean return a = 'X'");
    sql.run("set search_path = ''");

    assertThat(sql.run("select pg_get_function_sqlbody('public.f'::regproc)"))
        .containsExactly("RETURN $1 OPERATOR(public.=) 'X'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "42P13 | (a anyelement) returns anyelement return a",
        "0A000 | (a int) returns int begin atomic set local lock_timeout = 0; select a; end",
        "42P01 | (a int) returns int return (select n from later)",
        "0A000 | (a int) returns int return (select n from passing)",
        "42883 | (a int) returns int return case when a = 0 then 0 else 1 + f(a - 1) end"
      })
  void aBodyThatCannotBeBoundIsRefused(String state, String rest) {
    sql.run("create temp table passing as select 1 as n");

    assertThat(sql.sqlState("create function f" + rest)).isEqualTo(state);
  }

  @Test
  void anAuthorCannotBindATableInASchemaThatItMayNotUse() {
    sql.run(
        """
        create schema closed; create table closed.t (n int); create role author;
        grant all on closed.t to author; grant create on schema public to author; set role author;

        """);

    assertThat(
            sql.sqlState(
                "create procedure p() begin atomic with x as (delete from closed.t) select 1; end"))
        .isEqualTo("42501");
  }

  @Test
  void anUnchangedBodyOfAnEarlierVersionCanBeReplacedWhileAnIndexUsesIt() {
    String create = "create or replace function f(n int) returns int immutable return n + 1";
    sql.run("create function f(n int) returns int immutable language sql as 'SELECT n + 1'");
    sql.run("create table t (n int); create index on t (f(n))");

    assertThat(sql.sqlState(create)).isNull();
  }

  @Test
  void aBodyOfAnEarlierVersionIsBoundOnceItIsReplaced() {
    String create = "create or replace function f() returns int return (select n from t)";
    sql.run("create table t as select 1 as n; " + create);
    EarlierForms.withNames(sql.storage);
    EarlierForms.withoutFields(sql.storage, "f", "bound");
    assertThat(sql.run("select f(), prosqlbody is null from pg_proc where proname = 'f'"))
        .containsExactly("1,t");

    sql.run(create);
    assertThat(definition()).endsWith("RETURN (SELECT t.n FROM t)\n");
    assertThat(sql.sqlState("drop table t")).isEqualTo("2BP01");
  }
}
