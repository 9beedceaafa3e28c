package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.plan.optimizer.Optimizer;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Repeated executions reuse plans and compiled expressions, and never each other's values.
class GenericPlansTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table t (id int primary key, a int, kind int, tenant int, note text, at timestamptz);
        insert into t select i, i % 500, case when i % 100 = 0 then i else 0 end, i % 10, 'n' || i,
          '2000-01-01'::timestamptz + i * interval '1 min' from generate_series(1, 3000) i;
        create index on t (a);
        create index on t (kind);
        create index on t (at, id);
        create table p (id int primary key, tenant int, x int);
        insert into p select i, i % 10, i from generate_series(1, 2000) i;
        create index on p (x) where tenant = 3;
        create table r (id int primary key, v int) partition by range (id);
        create table r1 partition of r for values from (0) to (500);
        create table r2 partition of r for values from (500) to (1000);
        insert into r select i, i from generate_series(0, 999) i
        """);
    SQL.run("analyze");
  }

  @AfterEach
  void reset() {
    SQL.run("discard all");
  }

  private static List<String> execute(Object arguments) {
    return SQL.run("execute s(" + arguments + ")");
  }

  private static String counts() {
    return SQL.run("select generic_plans, custom_plans from pg_prepared_statements").getFirst();
  }

  private static void establish(String statement, Object arguments) {
    SQL.run("prepare s as " + statement);
    for (int i = 0; i < 10; i++) {
      execute(arguments);
    }
  }

  private static long rowsRead(Object arguments) {
    InMemoryStorage.Counts counts = SQL.storage.count();
    execute(arguments);
    return counts.rowsRead;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id, a from t where id = $1",
        "select id, note from t where a = $1 % 500 order by id",
        "select id from t where id > $1 order by id limit 20",
        "select sum(a) from t where id between $1 and $1 + 50",
        "select id from t where id < $1 and note like '%1' order by id desc limit 5",
        "select id from t where (at, id) < (now() + $1 * interval '1 min', 0) order by at desc, id desc limit 20",
        "select id from t where id > $1 or id = $1 and a > 7 order by id limit 3",
        "select t.id, p.x + $1 from t join p on p.id = t.a where t.id between $1 and $1 + 9 order by 1",
        "select (select max(x) from p where id between $1 and $1 + 5)",
        "select id from t where id >= $1 order by id limit 2 for update",
        "update t set tenant = $1 % 10 where id = $1 returning id",
        "update t set tenant = tenant + $1 * 0 where id between $1 and $1 + 3 returning id"
      })
  void repeatedExecutionsNeitherPlanNorCompile(String statement) {
    SQL.run("prepare s(int) as " + statement);
    for (int i = 1; i <= 30; i++) {
      int value = i * 997 % 3000;
      long plannings = Optimizer.plannings();
      long compilations = CompiledExpression.compilations();

      List<String> rows = execute(value);

      assertThat(i <= 6 ? 0 : Optimizer.plannings() - plannings).as("plans at %d", i).isZero();
      assertThat(i <= 9 ? 0 : CompiledExpression.compilations() - compilations)
          .as("compiled at %d", i)
          .isZero();
      assertThat(rows).isEqualTo(SQL.run(statement.replace("$1", "" + value)));
    }
    assertThat(counts()).isEqualTo("25,5");
  }

  @Test
  void aRareValueKeepsItsIndexAfterCommonOnes() {
    establish("select max(note) from t where kind = $1", 0);

    assertThat(rowsRead(700)).isLessThan(10);
    assertThat(execute(0)).containsExactly("n999");
  }

  @Test
  void aNarrowRangeKeepsItsIndexAfterWideOnes() {
    establish("select max(note) from t where a >= $1", 1);

    assertThat(rowsRead(499)).isLessThan(20);
  }

  @Test
  void aPartialIndexServesExactlyItsValue() {
    establish("select id from p where tenant = $1 and x = $2", "4, 14");
    for (int i = 0; i < 3; i++) {
      assertThat(rowsRead("3, 13")).isLessThan(5);
      assertThat(execute("3, 23")).containsExactly("23");
      assertThat(execute("5, 15")).containsExactly("15");
    }
  }

  @Test
  void eachExecutionPrunesPartitions() {
    establish("select count(*) from r where id >= $1 and v % 2 = 0", 990);

    assertThat(execute(490)).containsExactly("255");
    assertThat(rowsRead(980)).isLessThan(30);
  }

  @Test
  void optionalFiltersAndLimitsFollowTheirValues() {
    establish("select id from t where (id > $1 or $1 = 0) order by id limit $2", "10, 2");

    assertThat(execute("0, 2")).containsExactly("1", "2");
    assertThat(execute("20, 1")).containsExactly("21");
    assertThat(execute("30, 2")).containsExactly("31", "32");
    assertThat(execute("null, 2")).isEmpty();
  }

  @Test
  void theModeOverridesTheChoice() {
    SQL.run("set plan_cache_mode = force_custom_plan");
    establish("select id from t where id > $1 order by id limit 1", 5);
    assertThat(counts()).isEqualTo("0,10");
    assertThat(SQL.run("explain execute s(7)").toString()).doesNotContain("$1");

    SQL.run("deallocate s; set plan_cache_mode = force_generic_plan");
    establish("select id from t where id > $1 order by id limit 1", 5);
    assertThat(counts()).isEqualTo("10,0");
    assertThat(SQL.run("explain execute s(7)").toString()).contains("$1");
  }

  @Test
  void indexesAndStatisticsReplaceAGenericPlan() {
    SQL.run("create table d as select i as a, i as b from generate_series(1, 1000) i");
    establish("select b from d where a between $1 and $1 + 1 order by b", 5);

    SQL.run("create index on d (a)");
    assertThat(rowsRead(50)).isLessThan(10);
    SQL.run("analyze d");
    long plannings = Optimizer.plannings();
    assertThat(execute(60)).containsExactly("60", "61");
    assertThat(Optimizer.plannings()).isGreaterThan(plannings);
  }

  @Test
  void rolesPathsAndSettingsApplyToEachExecution() {
    SQL.run(
        """
        create role generic_a; create role generic_b; create schema other;
        create table own (who text, n int); create table other.own (who text, n int);
        insert into own values ('generic_a', 1), ('generic_b', 2); insert into other.own values ('', 3);
        alter table own enable row level security;
        create policy mine on own using (who = current_user);
        grant select on own to generic_a, generic_b
        """);
    SQL.run("set role generic_a");
    establish(
        "select n, extract(epoch from '1970-01-01'::timestamptz)::int from own where n > $1", 0);

    SQL.run("set role generic_b");
    assertThat(execute(0)).containsExactly("2,0");
    SQL.run("set timezone = 'Etc/GMT+1'");
    assertThat(execute(0)).containsExactly("2,3600");
    SQL.run("reset role; set search_path = other");
    assertThat(execute(0)).containsExactly("3,3600");
  }

  @Test
  void keptExpressionsFailAndShortCircuitAsFoldedOnesDo() {
    establish(
        "select a / 0 > 1 or $1 > 0, case when $2 = 0 then a else 1 / $2 end from t where id = 7",
        "1, 1");

    assertThat(execute("1, 0")).containsExactly("t,7");
    assertThat(SQL.ask("execute s(0, 1)").toString()).contains("22012");
  }

  @Test
  void keptConditionsMayBeUnknown() {
    establish("select not ($1 and $2), a > 0 and ($1 or $2) from t where id = 7", "true, false");

    assertThat(execute("null, null")).containsExactly("NULL,NULL");
  }

  @Test
  void twoOpenPortalsKeepTheirOwnValues() {
    SqlSession session = SQL.session();
    String query =
        "select id + $1 from t where id > $1 and id = any (array[$1 + 1, $1 + 2]) order by id";
    Prepared prepared =
        Objects.requireNonNull(
            session.prepare(Scripts.parse(query).statements().getFirst(), List.of(Types.INT4)));
    SQL.run("begin");
    for (int i = 0; i < 10; i++) {
      try (Rows first = session.open(prepared, new Object[] {i}, false);
          Rows second = session.open(prepared, new Object[] {100 + i}, false)) {
        assertThat(Objects.requireNonNull(first.next()).row(0)).containsExactly(2 * i + 1);
        assertThat(Objects.requireNonNull(second.next()).row(0)).containsExactly(2 * i + 201);
      }
    }
    SQL.run("commit");
  }

  @Test
  void theStatementsOfARecursiveFunctionArePlannedAndCompiledOnce() {
    SQL.run(
        """
        create function total(n int) returns bigint language plpgsql as $$
        declare next_id int;
        begin
          if n <= 0 then return 0; end if;
          select id into next_id from t where id > n order by id;
          return total(n - 1) + next_id;
        end $$
        """);
    SQL.run("prepare s as select total($1)");
    for (int i = 0; i < 10; i++) {
      execute(10);
    }
    long plannings = Optimizer.plannings();

    assertThat(execute(40)).containsExactly("860");

    assertThat(Optimizer.plannings()).isEqualTo(plannings);
  }

  @Test
  void oneTextInABodyFollowsTheVariablesInItsScope() {
    SQL.run(
        """
        create function scopes(y anyelement) returns text language plpgsql as $$
        declare result text := '';
        begin
          declare x alias for y; begin result := result || x; end;
          declare x int := 7; begin result := result || x; end;
          return result;
        end $$
        """);

    assertThat(SQL.run("select scopes(1), scopes(2), scopes('a'::text), scopes(1.50)"))
        .containsExactly("17,27,a7,1.507");
  }
}
