package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A function in `pg_temp` belongs to its session, and nothing stored depends on it.
class TemporaryFunctionsTest {
  private static final String CREATE =
      "create function pg_temp.one() returns int immutable language sql as 'select 1'";

  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTable() {
    sql.run("create table t (id int); create role r login");
  }

  @Test
  void eachSessionOfAPlainRoleHasItsOwn() {
    SessionRunner one = new SessionRunner(sql.storage, "r", Map.of());
    SessionRunner other = new SessionRunner(sql.storage, "r", Map.of());
    one.run(CREATE);
    assertThat(other.sqlState("select pg_temp.one()")).isNotNull();
    other.run(CREATE.replace("select 1", "select 2"));

    assertThat(one.run("select pg_temp.one()")).containsExactly("1");
    assertThat(other.run("select pg_temp.one()")).containsExactly("2");
    assertThat(sql.run("select count(*) from pg_proc where proname = 'one'")).containsExactly("0");
    one.run("drop function pg_temp.one()");
  }

  @Test
  void onlyItsOwnerChangesIt() {
    sql.run(CREATE + "; set role r");
    assertThat(sql.run("select pg_temp.one()")).containsExactly("1");
    assertThat(sql.sqlState(CREATE.replace("create", "create or replace").replace("1", "2")))
        .isEqualTo("42501");
    sql.run("reset role; revoke execute on function pg_temp.one() from public; set role r");
    assertThat(sql.sqlState("select pg_temp.one()")).isEqualTo("42501");
  }

  @Test
  void aSecurityDefinerRunsAsItsCreator() {
    sql.run("set role r");
    sql.run(
        "create function pg_temp.who() returns text security definer language sql as 'select current_user::text'");
    sql.run("reset role");
    assertThat(sql.run("select pg_temp.who()")).containsExactly("r");
  }

  @Test
  void itEndsWithATypeThatAnotherSessionDrops() {
    sql.run("create function pg_temp.id(t) returns int language sql as 'select $1.id'");
    new SessionRunner(sql.storage).run("drop table t");
    assertThat(sql.run("select count(*) from pg_proc where proname = 'id'")).containsExactly("0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table t alter id set default pg_temp.one()",
        "alter table t add check (id > pg_temp.one())",
        "create index on t ((id + pg_temp.one()))",
        "create view v as select pg_temp.one()",
        "create materialized view v as select pg_temp.one()",
        "create policy p on t using (id = pg_temp.one())",
        "create trigger g before insert on t execute function pg_temp.fire()",
        "create function f(n int default pg_temp.one()) returns int language sql as 'select n'",
        "create aggregate a(int) (sfunc = pg_temp.add, stype = int)",
        "create operator ### (leftarg = int, rightarg = int, function = pg_temp.add)"
      })
  void noStoredObjectUsesIt(String statement) {
    sql.run(CREATE);
    sql.run(
        "create function pg_temp.fire() returns trigger language plpgsql as 'begin return new; end'");
    sql.run("create function pg_temp.add(int, int) returns int language sql as 'select $1 + $2'");
    assertThat(sql.sqlState(statement)).isEqualTo("0A000");
  }
}
