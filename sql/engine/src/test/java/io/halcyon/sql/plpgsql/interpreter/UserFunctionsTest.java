package io.halcyon.sql.plpgsql.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where functions and triggers end, and whose rights they have. What they answer is in the
/// recorded sessions `routines` and `triggers`.
@Tag("slow")
class UserFunctionsTest {
  private final SessionRunner session = new SessionRunner();

  @BeforeEach
  void make() {
    session.run(
        """
        create table t (id int primary key, n int);
        create index by_n on t (n);
        insert into t select i, i from generate_series(1, 3000) i;
        create function bump(i int) returns int language sql
          as 'update t set n = n + 1 where id = i returning n';
        create function twice(i int) returns int immutable return 2 * i;
        create function same() returns trigger language plpgsql as 'begin return new; end'
        """);
  }

  private static void fails(SessionRunner who, String sql, String state) {
    assertThatThrownBy(() -> who.run(sql))
        .as(sql)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  private void trigger(String when, String body) {
    session.run(
        "create function f() returns trigger language plpgsql as $$ begin %s end $$"
            .formatted(body));
    session.run("create trigger f %s on t for each row execute function f()".formatted(when));
  }

  private void assertUnchanged() {
    assertThat(session.run("select count(*), bool_and(id = n) from t")).containsExactly("3000,t");
    session.run("select bt_index_check('by_n')");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create function f() returns int language c as 'f'",
        "create function f(anyelement default 1) returns int language sql as 'select 1'",
        "create procedure p(anyelement) language sql as 'select 1'",
        "create view v as table t; create trigger x after insert on v execute function same()",
        "create view v as table t; create view w as select * from v where n > 0 with check option;"
            + " create trigger x instead of insert on v for each row execute function same(); insert into w values (0)",
        "create table u (n int check ((null::t).n is null))",
        "create type c as (a int); create table u of c",
        "create constraint trigger x after insert on t from t for each row execute function same()"
      })
  void whatIsMissingIsRefusedAndNotIgnored(String statement) {
    fails(session, statement, "0A000");
  }

  @Test
  void aSlipInABranchIsToldWhenTheFunctionIsMade() {
    String create =
        "create function f() returns int language plpgsql as 'begin if false then retur 1; end if; return 1; end'";
    fails(session, create, "42601");

    session.run("set check_function_bodies = off");
    session.run(create);
    assertThat(session.notices).anyMatch(notice -> notice.contains("will fail when it is called"));
  }

  @Test
  void recursionWithoutEndIsAnErrorOfTheStatement() {
    session.run(
        "create function down(n int) returns int language plpgsql as 'begin return down(n + 1); end'");
    fails(session, "select down(1)", "54001");

    trigger("after update", "update t set n = n + 1 where id = new.id; return null;");
    fails(session, "update t set n = 0 where id = 1", "54001");
    assertUnchanged();
  }

  @Test
  void aRowThatAFunctionHasChangedIsNotOverwrittenFromItsOldState() {
    fails(session, "update t set n = bump(id) where id < 5", "27000");
    assertUnchanged();

    trigger("before delete", "perform bump(old.id + 1); return old;");
    fails(session, "delete from t where id < 5", "27000");
    assertUnchanged();
  }

  @Test
  void aStatementDoesNotReadWhatItsOwnFunctionsWrite() {
    assertThat(
            session
                .run(
                    "select bump(id + 1), (select n from t u where u.id = t.id + 1 limit 1) = id + 1 from t where id < 3")
                .stream()
                .map(row -> row.split(",", -1)[1]))
        .containsExactly("t", "t");
    session.run("update t set n = id");

    assertThat(
            session.run(
                "select count(case when id < 3 then bump(3001 - id) end), bool_and(n = id) from t"))
        .containsExactly("2,t");
  }

  @Test
  void whatIsImmutableChangesNothingThroughOthers() {
    session.run("create function calm() returns int immutable return bump(1)");
    fails(session, "select calm()", "0A000");
    assertUnchanged();
  }

  @Test
  void aTriggerDoesNotChangeTheSchemaUnderItsStatement() {
    trigger("before update", "drop index by_n; return new;");
    fails(session, "update t set n = 0", "0A000");
    assertUnchanged();
  }

  @Test
  void aFailureAtTheLastRowUndoesAllThatTriggersDid() {
    session.run("create table seen (id int)");
    trigger("after update", "insert into seen values (new.id); assert new.id < 20; return null;");
    fails(session, "update t set n = 0 where id <= 20", "P0004");
    assertThat(session.run("table seen")).isEmpty();
    assertUnchanged();
  }

  @Test
  void indexesHaveWhatTriggersMadeOfManyRows() {
    trigger(
        "before insert or update",
        "new.n := -new.id; return case when new.id % 3 > 0 then new end;");
    session.run("update t set id = id + 3000");
    assertThat(session.run("select count(*), bool_and(n = -id) from t where n < 0"))
        .containsExactly("2000,t");
    session.run("select bt_index_check('by_n')");
  }

  @Test
  void aTriggerCannotKeepAChildWhoseParentGoes() {
    session.run(
        "create table child (id int references t on delete cascade); insert into child values (1)");
    session.run("create trigger stay before delete on child for each row execute function same()");
    // PostgreSQL leaves an orphan.
    fails(session, "delete from t where id = 1", "23503");
  }

  @Test
  void aFunctionHasTheRightsOfItsCaller() {
    session.run("create user bob; create table own (id int); grant all on own to bob");
    session.run(
        "create function spy() returns trigger language plpgsql as 'begin perform bump(1); return new; end'");
    session.run("create trigger spy before insert on own for each row execute function spy()");
    SessionRunner bob = new SessionRunner(session.storage, "bob", Map.of());

    assertThat(bob.run("select twice(2)")).containsExactly("4");
    fails(bob, "select bump(1)", "42501");
    session.run(
        "create function loose() returns int set session_replication_role = replica return 1");
    fails(bob, "select loose()", "42501");
    assertThat(session.run("select loose()")).containsExactly("1");
    fails(bob, "insert into own values (1)", "42501");
    assertUnchanged();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create or replace function twice(i int) returns int return 0",
        "alter function twice rename to thrice",
        "alter function twice volatile",
        "drop function twice",
        "create trigger x before insert on t execute function same()",
        "create or replace trigger mine before update on t execute function same()",
        "alter table t disable trigger mine",
        "drop trigger mine on t"
      })
  void onlyOwnersPutCodeWhereOthersRunIt(String statement) {
    session.run(
        "create user bob; grant create on schema public to bob; grant select, insert on t to bob");
    session.run("create trigger mine before insert on t execute function same()");
    fails(new SessionRunner(session.storage, "bob", Map.of()), statement, "42501");
  }

  @Test
  void aNewFunctionDoesNotTakeTheCallsOfAView() {
    session.run("create view v as select twice(1::smallint)");
    session.run("create function twice(smallint) returns int return 0");
    assertThat(session.run("table v")).containsExactly("2");
  }
}
