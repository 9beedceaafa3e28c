package io.halcyon.sql.plpgsql.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What routines keep between their statements and calls, and the changes that they still notice.
/// The engine has a catalog lease, as a router's has.
class RoutineCostsTest {
  private static final String LOOP =
      "do $$ declare %s s bigint = 0; begin for i in 1..%d loop s = s + i %% 7; end loop; end $$";

  private final SessionRunner setup = new SessionRunner();
  private final InMemoryStorage storage = setup.storage;
  private final DistributedSqlEngine engine =
      new DistributedSqlEngine(storage, leased(), SystemClock.INSTANCE);
  private final SessionRunner sql = new SessionRunner(storage, engine, "test");

  private static EngineConfig leased() {
    EngineConfig plain = EngineConfig.DEFAULT;
    return new EngineConfig(
        plain.statementBytesMax(),
        plain.memoryBytesMax(),
        plain.spillDirectory(),
        plain.spillBytesMax(),
        Duration.ofMinutes(1),
        plain.jobLease(),
        plain.spread(),
        plain.subscriber());
  }

  @AfterEach
  void releaseLease() {
    sql.close();
    engine.releaseCatalogLease();
  }

  private int transactionsOf(String text) {
    int before = storage.transactions.get();
    sql.run(text);
    return storage.transactions.get() - before;
  }

  private void awaitLease() {
    Eventually.holds(
        "a loop begins few transactions", () -> transactionsOf(LOOP.formatted("", 100)) < 10);
  }

  private long bytesOf(String text) {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    sql.run(text);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private List<String> noticesOf(String text) {
    sql.notices.clear();
    sql.run(text);
    return sql.notices.stream().map(each -> each.replace("NOTICE: ", "")).toList();
  }

  @Test
  void anExpressionInALoopIsCompiledOnceAndIsNoStatement() {
    awaitLease();
    long before = CompiledExpression.compilations();
    assertThat(transactionsOf(LOOP.formatted("", 1000))).isLessThan(10);
    assertThat(CompiledExpression.compilations() - before).isLessThan(20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "v = 'a' || i; t = lower(v)",
        "insert into log values (lower('unknown'), now() + i * interval '1 s')",
        "call p(i + 1)",
        "declare n numeric(6, 1) = i / 3.0; begin t = n; end"
      })
  void noStatementInALoopIsBoundInEachRound(String body) {
    setup.run(
        "create table log (what text, at timestamptz); create procedure p(n int) language plpgsql as 'begin null; end'");
    long before = CompiledExpression.compilations();
    sql.run(
        "do $$ declare v varchar(9); t text; begin for i in 1..200 loop %s; end loop; end $$"
            .formatted(body));
    assertThat(CompiledExpression.compilations() - before).isLessThan(100);
  }

  @Test
  void unusedVariablesCostNothingInEachRound() {
    awaitLease();
    String unused =
        IntStream.range(0, 50).mapToObj("u%d int;"::formatted).collect(Collectors.joining());
    assertThat(bytesOf(LOOP.formatted(unused, 5000)))
        .isLessThan(2 * bytesOf(LOOP.formatted("", 5000)));
  }

  @Test
  void aLoopNoticesItsOwnDdlAndSearchPath() {
    setup.run(
        "create schema a; create schema b; create domain a.d as int; create domain b.d as text");
    awaitLease();
    assertThat(
            noticesOf(
                """
                do $$ begin
                  set local search_path = a;
                  for i in 1..4 loop
                    raise notice '%', '07'::d;
                    if i = 2 then set local search_path = b; end if;
                  end loop;
                end $$\
                """))
        .containsExactly("7", "7", "07", "07");
    assertThat(
            sql.sqlState(
                """
                do $$ begin
                  for i in 1..4 loop
                    raise notice '%', i::a.d;
                    if i = 3 then alter domain a.d add check (value < 4); end if;
                  end loop;
                end $$\
                """))
        .isEqualTo("23514");
  }

  @Test
  void aLoopThatHasReadNothingNoticesTheDdlOfOthers() {
    setup.run("create domain d as int");
    awaitLease();
    SessionRunner other = new SessionRunner(storage, engine, "test");
    sql.noticed = () -> other.run("alter domain d add check (value < 4)");
    assertThat(
            sql.sqlState(
                """
                do $$ declare s int; begin
                  for i in 1..4 loop
                    s = i::d + 1;
                    if i = 3 then raise notice 'now'; end if;
                  end loop;
                end $$\
                """))
        .isEqualTo("23514");
  }

  @Test
  void aLoopNoticesAnotherRoleAndOtherSettings() {
    setup.run(
        "create role clerk; create function f(int) returns int language sql return $1; revoke execute on function f from public");
    awaitLease();
    assertThat(
            noticesOf(
                """
                do $$ declare t timestamptz = '2020-01-01 00:00Z'; begin
                  set local timezone = 'UTC';
                  for i in 1..2 loop
                    raise notice '%', extract(hour from t);
                    set local timezone = 'Asia/Tokyo';
                  end loop;
                end $$\
                """))
        .containsExactly("0", "9");
    sql.run("set role clerk");
    assertThat(sql.sqlState("select f(i) from generate_series(1, 10) i")).isEqualTo("42501");
    sql.run("reset role");
    assertThat(
            sql.sqlState(
                """
                do $$ declare s int; begin
                  for i in 1..4 loop
                    s = f(i);
                    if i = 3 then set local role clerk; end if;
                  end loop;
                end $$\
                """))
        .isEqualTo("42501");
  }

  @Test
  void anExpressionFollowsTheFieldsOfARecord() {
    awaitLease();
    String loop =
        """
        do $$ declare r record; q text; begin
          foreach q in array array['7 as a', '7.0 as a', '1 as b, 9 as a', '7 as a', %s] loop
            execute 'select ' || q into r;
            raise notice '%%', round(r.a / 2, 1);
          end loop;
        end $$\
        """;
    assertThat(noticesOf(loop.formatted("'3 as a'")))
        .containsExactly("3.0", "3.5", "4.0", "3.0", "1.0");
    assertThat(sql.sqlState(loop.formatted("'3 as b'"))).isEqualTo("42703");
  }

  @Test
  void aNameThatWasAColumnBecomesAParameter() {
    setup.run(
        "create table t (id int primary key, n int); insert into t values (1, 10); "
            + "create function f(n int) returns int language sql as 'select n + id from t'");
    assertThat(sql.run("select f(100)")).containsExactly("11");
    sql.run("alter table t drop column n");
    assertThat(sql.run("select f(100), f(200)")).containsExactly("101,201");
  }

  @Test
  void aCancelEndsALoopOfExpressions() {
    awaitLease();
    sql.noticed = sql.session()::cancel;
    sql.session().beginRequest();
    assertThat(
            sql.sqlState(
                "do $$ declare s int = 0; begin raise notice 'go'; loop s = (s + 1) % 7; end loop; end $$"))
        .isEqualTo("57014");
    sql.session().endRequest();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "language sql return case when a = 3 then b else b || 60 / (a - 3) end",
        "language sql strict as 'select case a when 3 then $2 else f.b || 60 / ($1 - 3) end'",
        "language plpgsql strict as 'begin return case when a = 3 then b else b || 60 / (a - 3) end; end'"
      })
  void aBodyOfOneExpressionIsEvaluatedForWholeBatches(String definition) {
    setup.run("create function f(a int, b text) returns text stable " + definition);
    awaitLease();
    String rows = " from (select nullif(i % 10, 0) a, i::text b from generate_series(1, 5000) i) t";
    String called = "select md5(string_agg(coalesce(f(a, b), '-'), ','))" + rows;
    String inline = called.replace("f(a, b)", "case when a = 3 then b else b || 60 / (a - 3) end");
    assertThat(sql.run(called)).isEqualTo(sql.run(inline));
    assertThat(bytesOf(called)).isLessThan(2 * bytesOf(inline));
  }

  @ParameterizedTest
  @ValueSource(strings = {"set search_path = public, pg_temp", "security definer"})
  void callersWithOtherSettingsKeepTheirOwnBindings(String option) {
    setup.run(
        """
        create function plain(a int) returns int language plpgsql as 'begin return a + 1; end';
        create function caller(a int) returns int language plpgsql %s as 'begin return plain(a); end'
        """
            .formatted(option));
    long before = CompiledExpression.compilations();

    sql.run("do 'declare n int; begin for i in 1..200 loop n = plain(caller(i)); end loop; end'");

    assertThat(CompiledExpression.compilations() - before).isLessThan(50);
  }

  private void createItems() {
    setup.run(
        """
        create table item (id int primary key, owner int, n int, tag text);
        create index on item (owner);
        insert into item select i, i % 90, i % 7, 't' || i % 2 from generate_series(1, 900) i;
        analyze item
        """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          sql     | select n from item where id = a                                      | true
          sql     | select coalesce(sum(n), -1)::int from item where owner = $1 and tag > b | true
          sql     | select id from item where owner = f.a order by n desc, id            | true
          sql     | select count(*)::int + length(b) from item                           | true
          plpgsql | begin return a + (select max(n) from item where owner = a); end      | true
          sql     | select id from item where owner = a order by id limit 3              | false
          sql     | select max(id) from item where id < a                                | false
          sql     | with x as (select n from item where id = a) select (select n from x) | false
          """)
  void aQueryByKeysIsRunForWholeBatches(String language, String body, boolean batched) {
    createItems();
    String create = "create function %s(a int, b text) returns int stable language %s %s as $$%s$$";
    setup.run(create.formatted("f", language, "", body));
    // A function with settings is called for each row.
    setup.run(create.formatted("g", language, "set timezone = 'UTC'", body.replace("f.a", "a")));
    awaitLease();
    sql.run("begin; delete from item where id = 37; update item set n = 99 where id = 74");
    String query = "select %s(nullif(i * 37 %% 101, 5), 't0') from generate_series(1, 120) i";
    storage.requests.set(0);
    List<String> expected = sql.run(query.formatted("g"));
    int ofSingleCalls = storage.requests.getAndSet(0);

    assertThat(sql.run(query.formatted("f"))).isEqualTo(expected);

    assertThat(storage.requests.get() < ofSingleCalls - 100).isEqualTo(batched);
  }

  @Test
  void aBatchedQueryKeepsPoliciesAndTheErrorsOfSingleCalls() {
    createItems();
    setup.run(
        """
        create role clerk; grant select on item to clerk;
        alter table item enable row level security;
        create policy even on item using (id % 2 = 0);
        create function f(a int) returns int stable language sql as
          'select sum(60 / n)::int from item where id = a'
        """);
    sql.run("set role clerk");

    assertThat(sql.run("select f(i) from generate_series(1, 7) i"))
        .containsExactly("NULL", "30", "NULL", "15", "NULL", "10", "NULL");
    assertThatThrownBy(() -> sql.run("select f(i) from generate_series(1, 14) i"))
        .extracting(error -> ((SqlError) error).context())
        .isEqualTo("SQL function \"f\" statement 1");
  }

  @Test
  void aRowOfABatchFailsAsItsOwnCallWould() {
    setup.run(
        "create function f(a int) returns int immutable language plpgsql as 'begin return 1 / (a - 9) + ln(abs(a - 7))::int; end'");
    assertThat(
            noticesOf(
                """
                do $$ declare c text; begin
                  perform sum(f(i)) from generate_series(1, 20) i;
                exception when others then
                  get stacked diagnostics c = pg_exception_context;
                  raise notice '% %', sqlstate, split_part(c, E'\\n', 1);
                end $$\
                """))
        .containsExactly("2201E PL/pgSQL function f(integer) line 1 at RETURN");
  }
}
