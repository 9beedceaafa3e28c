package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks and generated columns run in the session that writes the row, as in PostgreSQL.
class WritersSessionTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void functions() {
    sql.run(
        """
        create function folded(text) returns text immutable language sql as 'select lower($1)';
        create function day_of(timestamptz) returns date immutable language sql as 'select $1::date';
        create role clerk; grant create on schema public to clerk
        """);
  }

  @Test
  void anIndexedFunctionDoesNotChangeTheChecks() {
    sql.run(
        """
        create domain mine as text check (value = current_setting('app.tenant'));
        create table t (name text check (name = current_user), tenant text check (tenant = current_setting('app.tenant')), d mine);
        create index on t (folded(name));
        grant insert on t to clerk; set role clerk; set app.tenant = 'a'
        """);

    assertThat(sql.sqlState("insert into t values ('clerk', 'a', 'a')")).isNull();
    assertThat(sql.sqlState("insert into t values ('halcyon', 'a', 'a')")).isEqualTo("23514");
    assertThat(sql.sqlState("insert into t values ('clerk', 'b', 'a')")).isEqualTo("23514");
    assertThat(sql.sqlState("insert into t values ('clerk', 'a', 'b')")).isEqualTo("23514");
  }

  @Test
  void aCheckHasTheWritersPrivileges() {
    sql.run(
        """
        create table known (i int); insert into known values (1);
        create function is_known(x int) returns boolean stable return exists (select from known where i = x);
        create table t (i int check (is_known(i))); grant insert on t to clerk; set role clerk
        """);
    assertThat(sql.sqlState("insert into t values (1)")).isEqualTo("42501");

    sql.run("reset role; grant select on known to clerk; set role clerk");
    assertThat(sql.sqlState("insert into t values (1)")).isNull();
    assertThat(sql.sqlState("insert into t values (2)")).isEqualTo("23514");

    sql.run("reset role; revoke execute on function is_known from public; set role clerk");
    assertThat(sql.sqlState("insert into t values (1)")).isEqualTo("42501");
  }

  @ParameterizedTest
  @CsvSource({
    "volatile, '', 23514",
    "stable, '', ",
    "volatile, partition by list (i), 23514",
    "stable, partition by list (i), "
  })
  void onlyAVolatileCheckSeesEarlierRowsOfItsStatement(String volatility, String by, String state) {
    sql.run(
        """
        create table t (i int) %s;
        create function has_room() returns boolean %s language sql as 'select count(*) < 2 from t';
        alter table t add check (has_room())
        """
            .formatted(by, volatility));
    if (!by.isEmpty()) {
      sql.run("create table rest partition of t default");
    }

    assertThat(sql.sqlState("insert into t values (1), (2), (3)")).isEqualTo(state);
    sql.run("delete from t");
    sql.toCopy.add("1\n2\n3\n".getBytes(StandardCharsets.UTF_8));
    assertThat(sql.sqlState("copy %s from stdin".formatted(by.isEmpty() ? "t" : "rest")))
        .isEqualTo(state);
  }

  @Test
  void aCheckCanWriteButNotTheRowThatItChecks() {
    sql.run(
        """
        create table log (i int); create table t (id int primary key, i int unique);
        create function noted(x int) returns boolean language plpgsql as $$
        begin insert into log values (x); if x = 9 then update t set i = 8; end if; return true; end $$;
        alter table t add check (noted(i))
        """);
    sql.run("insert into t values (1, 1)");
    sql.run("update t set i = 2 where id = 1");

    assertThat(sql.run("select i from log order by i")).containsExactly("1", "2");
    assertThat(sql.sqlState("update t set i = 9")).isEqualTo("27000");
  }

  @Test
  void aGeneratedColumnKeepsItsValueUntilItsInputIsAssigned() {
    sql.run(
        """
        create table t (id int primary key, n int unique, at timestamptz, day date generated always as (day_of(at)) stored);
        set timezone = 'Asia/Tokyo'; insert into t values (1, 1, '2030-01-02 08:00'); set timezone = 'UTC'
        """);
    for (String other :
        List.of(
            "update t set n = 2",
            "reindex table t",
            "alter table t alter n type bigint",
            "insert into t values (1) on conflict (id) do update set n = 3")) {
      sql.run(other);
      assertThat(sql.run("select day from t")).as(other).containsExactly("2030-01-02");
    }

    assertThat(sql.run("update t set day = default returning day")).containsExactly("2030-01-01");
    sql.run("set timezone = 'Asia/Tokyo'");
    assertThat(sql.run("update t set at = at returning day")).containsExactly("2030-01-02");
  }

  @Test
  void aHandlerCatchesTheErrorsOfValuesButNoRefusal() {
    sql.run(
        """
        create function number(t text) returns int immutable language plpgsql as $$
        begin
          return t::numeric::int;
        exception when others then return -1; end $$;
        create function listed(t text) returns boolean language plpgsql as $$
        begin execute t; return true; exception when others then return false; end $$;
        create table n (t text, i int generated always as (number(t)) stored);
        create table s (t text check (listed(t) is not null))
        """);

    assertThat(sql.run("insert into n values ('x'), ('NaN') returning i"))
        .containsExactly("-1", "-1");
    assertThat(sql.sqlState("insert into s values ('select 1 / 0')")).isNull();
    assertThat(sql.sqlState("insert into s values ('create table other ()')")).isEqualTo("0A000");
  }

  @Test
  void maintenanceRunsNoFunctionAsItsCaller() {
    sql.run(
        """
        create type pair as (a int, b int); set role clerk;
        create function mine(i int) returns int immutable language plpgsql as $$
        begin if current_user <> 'clerk' then raise 'run as %', current_user; end if; return i; end $$;
        create table t (p pair check (mine((p).a) > 0), n int, g int generated always as (mine((p).a)) stored);
        insert into t values (row(1, 2), 1); reset role
        """);

    for (String change :
        List.of(
            "reindex table t",
            "alter table t alter n type bigint",
            "alter table t add primary key (n)",
            "alter type pair add attribute c int")) {
      assertThat(sql.ask(change).error()).as(change).isNull();
    }
    assertThat(sql.run("select g, current_user from t")).containsExactly("1,test");
    assertThat(sql.sqlState("alter table t add check (mine(1) > 0)")).isEqualTo("P0001");
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 6000})
  void aSchemaChangeHasOneOutcomeAtAnySize(int rows) {
    sql.run(
        """
        create table t as select i, i::text as code from generate_series(1, %d) i;
        create table codes as select 1 as id; create table counter as select 0 as n; create sequence s;
        create function new_key() returns uuid language sql as 'select gen_random_uuid()';
        create function first_id(text) returns int stable language sql as 'select id from codes';
        create function counted(i int) returns int language plpgsql as $$
        begin if i < 4 then update counter set n = n + 1; end if; return i; end $$;
        create function largest() returns int stable language sql as 'select max(i) from t';
        create function is_small(i int) returns boolean language plpgsql as $$
        begin return 1 / (i - 1) < 2 and i <= current_setting('app.max')::int; exception when division_by_zero then return true; end $$;
        create function own(x int) returns int language plpgsql as $$
        begin if x = 1 then return (select count(*) from t); end if; return x; end $$;
        select nextval('s'); set app.max = 5
        """
            .formatted(rows));

    sql.run("alter table t add key uuid not null default new_key()");
    sql.run("alter table t alter code type int using first_id(code)");
    sql.run("alter table t add top int default largest() check (top > 0)");
    sql.run("alter table t add n bigint default currval('s')");
    sql.run("alter table t alter i type bigint using counted(i)");
    sql.run("alter table t add day date generated always as (day_of(to_timestamp(top))) stored");
    sql.run("alter table t add constraint small check (is_small(i::int)) not valid");
    assertThat(sql.sqlState("alter table t validate constraint small")).isEqualTo("23514");
    sql.run("set app.max = 6000");
    assertThat(sql.sqlState("alter table t validate constraint small")).isNull();
    assertThat(sql.sqlState("alter table t add check (own(i::int) > 1)")).isNull();
    assertThat(sql.sqlState("alter table t alter i type int using own(i::int)")).isEqualTo("0A000");
    sql.run("alter table t owner to clerk; set role clerk");
    sql.run("alter table t add who text default session_user check (who = 'test')");

    assertThat(sql.run("select count(distinct key), max(code), max(top), max(n), max(day) from t"))
        .containsExactly("%1$d,1,%1$d,1,1970-01-01".formatted(rows));
    assertThat(sql.run("reset role; table counter")).containsExactly("3");
  }
}
