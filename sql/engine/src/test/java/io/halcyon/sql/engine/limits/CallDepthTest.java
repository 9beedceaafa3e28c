package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls nest 500 deep on a virtual thread, and what is nested without end fails with 54001.
@Tag("slow")
class CallDepthTest {
  private final SessionRunner sql = new SessionRunner();

  private List<String> answer(String statement) throws Exception {
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
      List<String> lines = thread.submit(() -> sql.ask(statement).lines()).get();
      return Lists.filter(lines, line -> !line.startsWith(":"));
    }
  }

  private void assertTooDeep(String statement) throws Exception {
    assertThat(answer(statement).getFirst()).startsWith("! 54001");
    assertThat(answer("select 1")).containsExactly("= 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "language sql as 'select case when n = 0 then 0 else 1 + f(n - 1) end'",
        "language plpgsql as 'begin if n = 0 then return 0; end if; return 1 + f(n - 1); end'",
        """
        language plpgsql security definer set work_mem = '8MB' as 'begin
          if n = 0 then return 0; end if;
          return (select sum(id + f(n - 1)) from one);
        exception when division_by_zero then return -1; end'\
        """
      })
  void functionsRecurse(String definition) throws Exception {
    sql.run("create table one (id int primary key); insert into one values (1)");
    sql.run("create function f(n int) returns int " + definition);

    assertThat(answer("select f(500)")).containsExactly("= 500");
    assertTooDeep("select f(-1)");
  }

  @Test
  void triggersRecurse() throws Exception {
    sql.run(
        """
        create table t (n int primary key);
        create function again() returns trigger language plpgsql as
          'begin if new.n <> 1 then insert into t values (new.n - 1); end if; return new; end';
        create trigger again after insert on t for each row execute function again()\
        """);

    assertThat(answer("insert into t values (500)")).isEmpty();
    assertTooDeep("insert into t values (-1)");
    assertThat(answer("select count(*) from t")).containsExactly("= 500");
  }

  @Test
  void proceduresRecurseAndCommit() throws Exception {
    sql.run("create table t (n int primary key)");
    sql.run(
        """
        create procedure p(n int) language plpgsql as
          'begin if n = 0 then insert into t values (0); commit; else call p(n - 1); end if; end'\
        """);

    assertThat(answer("call p(500)")).isEmpty();
    assertTooDeep("call p(-1)");
    assertThat(answer("select count(*) from t")).containsExactly("= 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select a + 1 a from @ where a > 0",
        "select (select a from @) a",
        "select a from @ union select 1"
      })
  void chainsOfWithQueriesAreAnsweredOrRefused(String level) throws Exception {
    assertThat(answer(chain(level, 100))).hasSize(1).allMatch(line -> line.startsWith("= "));
    assertTooDeep(chain(level, 3_000));
  }

  private static String chain(String level, int levels) {
    StringBuilder text = new StringBuilder("with c0 as (select 1 a)");
    for (int i = 1; i <= levels; i++) {
      text.append(", c%d as (%s)".formatted(i, level.replace("@", "c" + (i - 1))));
    }
    return text + " select a from c" + levels;
  }

  @Test
  void whatIsNestedWithoutParenthesesIsBounded() throws Exception {
    sql.run("create table t (j jsonb)");
    String forward =
        IntStream.range(0, 3_000)
            .mapToObj(i -> "c%d as (table c%d), ".formatted(i, i + 1))
            .collect(Collectors.joining());

    assertTooDeep("with recursive " + forward + "c3000 as (select 1) table c0");
    assertTooDeep("update t set j" + "['a']".repeat(5_000) + " = '1'");
    assertTooDeep(
        "with recursive r(x) as (select row(1) union all select row(x) from r) select count(*) from r");
    for (String link : List.of(".a", "[0]", " + 1", " * 1", " ? (@ > 0)")) {
      String query = "select count(*) >= 0 from jsonb_path_query('1', '$%s')";
      assertThat(answer(query.formatted(link.repeat(790)))).containsExactly("= t");
      assertTooDeep(query.formatted(link.repeat(20_000)));
    }
  }
}
