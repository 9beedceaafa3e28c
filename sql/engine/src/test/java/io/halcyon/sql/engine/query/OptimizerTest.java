package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.StatementPreparer;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Estimates, adaptive joins, decorrelation and the reuse of plans.
class OptimizerTest {
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void tables() {
    SQL.block(
        "create table parents (a int, b int, kind int, price numeric, name text, primary key (a, b))",
        "insert into parents select i / 2, i % 500, i % 10, i / 4.0, 'n' || i * 7 % 1999 from generate_series(0, 1999) i",
        "create table children (id int primary key, a int, b int, skewed int)",
        "insert into children select i, i % 2000 / 2, i % 500, greatest(i, 7000) from generate_series(0, 7999) i",
        "create index on children (skewed)",
        "create table small as select i id, i % 7 v from generate_series(1, 200) i");
    SQL.run("analyze");
  }

  private static double estimate(String query) {
    return Double.parseDouble(
        SQL.run("explain " + query).getFirst().replaceAll(".* rows=(\\d+).*", "$1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select from parents join children using (a, b)",
        "select from parents join children using (a, b) where kind = 3",
        "select from parents p, children c, small s where (p.a, p.b) = (c.a, c.b) and s.id = c.a",
        "select from parents p join small s on s.v = p.kind",
        "select from small s left join children c on c.b = s.id",
        "select from children c where exists (select from small s where s.id = c.a)",
        "select from children c where not exists (select from small s where s.id = c.a)",
        "select from children where a in (select id from small)",
        "select from parents group by kind",
        "select from parents join children using (a, b) group by a, b",
        "select from parents where kind = 1 or kind <> 2 and price < 2 * 50",
        "select from parents where name like '%1%'"
      })
  void anEstimateIsWithinHalfOfTheTruth(String query) {
    assertThat(estimate(query) / SQL.run(query).size()).isBetween(0.66, 1.5);
  }

  @Test
  void aForeignKeyBoundsTheCombinationsOfItsColumns() {
    SQL.block("create table referring as select a, b from children");
    SQL.run("analyze referring");
    assertThat(estimate("select distinct a, b from referring")).isEqualTo(8_000);
    SQL.run("alter table referring add foreign key (a, b) references parents");
    assertThat(estimate("select distinct a, b from referring")).isEqualTo(2_000);
  }

  @Test
  void aLookupJoinThatMeetsFarMoreRowsBecomesAHashJoin() {
    String query =
        "select count(*), count(c.a) from unnest(array(select generate_series(1, 20000))) i left join children c on c.id = i";
    assertThat(String.join("\n", SQL.run("explain analyze " + query)))
        .contains("Lookup Left Join", "Given Up For: Hash Join");
    int before = SQL.storage.keysRead.get();
    assertThat(SQL.run(query)).containsExactly("20000,7999");
    assertThat(SQL.storage.keysRead.get() - before).isLessThan(6_000);
  }

  @Test
  void aRuntimeFilterIsDroppedForTooManyRows() {
    String query =
        "select count(*) from unnest(array(select generate_series(126000, 0, -1))) i join children c on c.a = i";
    assertThat(String.join("\n", SQL.run("explain analyze " + query)))
        .contains("Runtime Filter", "Given Up For: Unfiltered Input");
    assertThat(SQL.run(query)).containsExactly("8000");
  }

  private static int requests(String query) {
    int before = SQL.storage.requests.get();
    SQL.run(query);
    return SQL.storage.requests.get() - before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(select count(*) from small y where y.id < x.id)",
        "(select y.id from small y where y.v = x.v and y.id < x.id order by y.id desc limit 1)",
        "exists (select from small y where y.v = x.v and exists (select from small z where z.id = y.id + x.id))"
      })
  void inequalitiesAndNestingDoNotRunASubqueryForEachRow(String value) {
    assertThat(
            requests(
                "select "
                    + value
                    + " from (select id, id % 7 v from generate_series(1, 200) id) x"))
        .isLessThan(10 * requests("table small"));
  }

  @Test
  void planningReadsNoRowsAndCallsNoUserFunction() {
    SessionRunner session = new SessionRunner(SQL.storage);
    session.run(
        "create function fails() returns int stable language plpgsql as 'begin raise exception ''called''; end'");
    assertThat(
            String.join(
                "\n",
                session.run(
                    "explain select * from children where id = fails() limit (select 1 / (id - id) from small)")))
        .contains("Index Scan using children_pkey");
  }

  @Test
  void manyJoinsArePlannedGreedily() {
    String joins =
        IntStream.range(1, 70)
            .mapToObj(i -> " join small t%d on t%1$d.id = t%d.id".formatted(i, i - 1))
            .collect(Collectors.joining());
    assertThat(SQL.run("select count(*) from small t0" + joins)).containsExactly("200");
  }

  /// Returns what plans the executions of a prepared statement with one parameter.
  private static IntFunction<PhysicalPlan> prepared(String text) {
    EngineTransaction binding = SQL.transactions().beginReadOnly(DatabaseDescriptor.FIRST_ID);
    PreparedStatement statement =
        new StatementPreparer(List.of(Types.INT4), EngineRunner.CONTEXT, binding)
            .prepare(Parser.parse(text).getFirst());
    binding.storage().rollback();
    return value -> {
      EngineTransaction transaction = SQL.transactions().beginReadOnly(DatabaseDescriptor.FIRST_ID);
      Executor executor =
          transaction.executor(
              transaction.tables(), MemoryBudget.alone(1 << 24), statement.plans(), null);
      PhysicalPlan plan =
          executor
              .optimizer()
              .statement(
                  ((PreparedStatement.OfQuery) statement.bound()).query(),
                  executor.context(EngineRunner.CONTEXT, Arrays.<@Nullable Object>asList(value)));
      transaction.storage().rollback();
      return plan;
    };
  }

  @Test
  void aPlanIsReusedUntilStatisticsChange() {
    IntFunction<PhysicalPlan> plans =
        prepared("select kind from children join parents using (a, b) where id = $1");
    PhysicalPlan first = plans.apply(1);
    assertThat(plans.apply(2)).isSameAs(first);
    SQL.run("update parents set price = -1 where a = 0");
    SQL.run("analyze parents");
    assertThat(plans.apply(2)).isNotSameAs(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"where skewed = $1", "where id < $1", "limit $1"})
  void aPlanThatDependsOnAValueIsReusedOnlyForThatValue(String clause) {
    IntFunction<PhysicalPlan> plans = prepared("select * from children " + clause);
    PhysicalPlan few = plans.apply(5);
    assertThat(plans.apply(5)).isSameAs(few);
    assertThat(few.rows()).isLessThan(10);
    assertThat(plans.apply(7_000).rows()).isGreaterThan(6_000);
  }
}
