package io.halcyon.sql.ddl.rename;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What one session's recorded answers cannot show: other sessions, privileges, the texts of dumps,
/// and refusals.
class DependentRewriterTest {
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

    assertThat(other.sqlState("table v")).isEqualTo("42P01");
    assertThat(sql.run("table own")).containsExactly("1");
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
        "select c from t, u where t.a = 1",
        "select f(a), f(n => 2) as named from t order by f"
      })
  void theDefinitionRecreatesARewrittenView(String query) {
    sql.run(
        """
        create table t as select 1 as a; create table u as select 1 as a, 5 as c;
        create function f(n bigint) returns int language sql as 'select 7';
        create function g(n int) returns int language sql as 'select 8';
        """);
    sql.run("create view v as " + query);
    var expected = sql.ask("table v");

    sql.run("alter table t rename a to c; alter function f rename to g");
    sql.run("create view copy as " + sql.run("select pg_get_viewdef('v')").getFirst());

    assertThat(sql.ask("table v")).isEqualTo(expected);
    assertThat(sql.ask("table copy")).isEqualTo(expected);
  }

  @Test
  void anOverloadThatNoCastAvoidsIsRefused() {
    sql.run("create function f(anyelement) returns int language sql as 'select 1'");
    sql.run("create view v as select f(0)");

    assertThat(sql.sqlState("create function f(int) returns int language sql as 'select 2'"))
        .isEqualTo("0A000");
    assertThat(sql.run("table v")).containsExactly("1");
  }
}
