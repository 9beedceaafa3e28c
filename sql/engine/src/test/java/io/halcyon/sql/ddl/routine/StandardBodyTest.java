package io.halcyon.sql.ddl.routine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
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
}
