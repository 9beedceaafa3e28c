package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A read of the past must not reach through another object what it may not read directly.
class PastAccessTest {
  private final SessionRunner session = new SessionRunner();
  private long then;

  @BeforeEach
  void hideARow() {
    session.run(
        """
        create role keeper; create role reader; create role auditor in role pg_read_all_data;
        create role analyst; create role listed;
        grant create on schema public to keeper; set role keeper;
        create table d as select 1 as id union select 2; create table acl as table d;
        create view barrier with (security_barrier) as select * from d natural join acl;
        create view narrowed as table d; create view unchanged as table d;
        create view over_barrier as table barrier; create view over_narrowed as table narrowed;
        create view over_unchanged as table unchanged;
        create view deep as with w as (table over_barrier) select (select w.id) as id from w;
        create view invoker with (security_invoker) as table over_narrowed;
        create function invoked() returns setof int stable language sql as 'table over_barrier';
        create function defined() returns setof int security definer language sql as 'table barrier';
        create view over_defined as select defined();
        create function constant() returns int language sql as 'select 2';
        create function over_constant() returns int security definer language sql as 'select constant()';
        create function step(int, int) returns int security definer language sql
          as 'select max(id) from barrier';
        create aggregate highest(int) (sfunc = step, stype = int);
        create view over_aggregate as select highest(1);
        create view joined as select * from d natural join acl; create view over_joined as table joined;
        create view filtered as select * from d where id in (table acl);
        create view twice as with a as (table acl) select * from a where id in (table a);
        create view member with (security_invoker) as table joined;
        create function admits(int) returns bool stable return $1 in (table acl);
        create view calling as select * from d where admits(id);
        grant select on d, acl, joined to analyst;
        grant select on acl, calling to listed;
        grant select on joined, over_joined, filtered, twice, member to reader;
        create table policed as table d; alter table policed enable row level security;
        create policy p on policed using (id in (table over_barrier));
        grant select on barrier, narrowed, over_barrier, over_narrowed, over_unchanged, deep, invoker,
          over_defined, over_aggregate, policed to reader\
        """);
    then = session.storage.now;
    session.storage.passTime(1);
    session.run(
        """
        delete from acl where id = 2; create or replace view narrowed as select * from d where id = 1;
        create or replace function constant() returns int language sql as 'select 1'\
        """);
  }

  private List<String> past(String role, String query) {
    SessionRunner reading = new SessionRunner(session.storage, role, Map.of(), true);
    reading.run("begin");
    reading.session().settings().mode(TransactionMode.DEFAULT.asOf(then));
    return reading.run(query);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "table barrier",
        "table joined",
        "table over_joined",
        "table filtered",
        "table twice",
        "table member",
        "table over_barrier",
        "table over_narrowed",
        "table deep",
        "table invoker",
        "select * from invoked()",
        "table over_defined",
        "select over_constant()",
        "select highest(1)",
        "table over_aggregate",
        "table policed"
      })
  void onlyTheOwnerSeesWhatIsHiddenToday(String query) {
    assertThat(session.run("set role reader; " + query)).containsExactly("1");
    assertThat(past("keeper", query)).contains("2");
    assertThatThrownBy(() -> past("reader", query))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42501"));
  }

  @Test
  void otherNestedViewsStayReadable() {
    assertThat(past("reader", "table over_unchanged")).containsExactlyInAnyOrder("1", "2");
    assertThat(past("auditor", "table deep")).containsExactlyInAnyOrder("1", "2");
  }

  @Test
  void aViewsFunctionDoesNotDecideByOldRows() {
    assertThat(session.run("set role listed; table calling")).containsExactly("1");
    assertThatThrownBy(() -> past("listed", "table calling"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42501"));
  }

  @Test
  void aViewHidesNothingFromARoleThatReadsAllOfItsTables() {
    assertThat(past("analyst", "table joined")).containsExactlyInAnyOrder("1", "2");

    session.run("alter table d enable row level security");
    assertThatThrownBy(() -> past("analyst", "table joined"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42501"));
  }
}
