package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What PostgreSQL 15 does not compute for a row, since a condition leaves that out, does not fail
/// here either: at the router, and at the shards.
class GuardsTest {
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void table() {
    SQL.block(
        "create table e (id int primary key, kind text, v text, b int, d jsonb)",
        "insert into e select i, 'text', 'abc', 0, '{\"x\": \"a\"}' from generate_series(1, 2000) i",
        "update e set kind = 'number', v = '7', b = 2, d = '{\"x\": 7}' where id in (3, 1900)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select sum(v::int) filter (where kind = 'number') from e",
        "select sum(14 / b) filter (where b <> 0) from e",
        "select sum(s) from (select sum(v::int) filter (where kind = 'number') s from e group by id % 3) g",
        "select max(s) from (select sum(v::int) filter (where kind = 'number') s from e group by rollup (b)) g",
        "select sum(v::int) filter (where kind = 'number') over () from e limit 1",
        "select 14 + count(v::int) filter (where id < 0) from e",
        "select sum(v::int) from e where v::int > 5 and kind = 'number'",
        "select sum(v::int) from e where v::int > 5 and kind in ('number', 'digit')",
        "select sum(v::int) from e where 14 / b > 1 and b <> 0",
        "select sum(v::int) from e where (d ->> 'x')::int > 5 and jsonb_typeof(d -> 'x') = 'number'",
        "select sum(v::int) from e where v ~ '^[0-9]+$' and v::int > 5",
        "select sum(v::int) from (select 1) o join e on v::int > 5 and kind = 'number'",
        "select 7 * count(*) from e group by kind having 14 / sum(b) > 1 and sum(b) <> 0",
        "select 7 * count(f.id) from e left join e f on e.kind = 'number' and f.id = e.v::int",
        "select 7 * count(*) from e where exists (select from e f where e.kind = 'number' and f.id = e.v::int)",
        "select sum((select f.id from e f where e.kind = 'number' and f.id = e.v::int)) from e",
        "select 14 where exists (select 1 / 0, v::int from e)",
        "select sum(b) + 10 from (select b, v::int from e union all select 0, 0) x",
        "select (select 2 * e.v::int) from e order by b desc limit 1",
        "select 7 * count(*) from e join e f on e.kind = 'number' and f.id = e.v::int or e.kind = 'none' and f.v = e.v",
        "select 7 * count(*) from e join e f on f.kind = 'number' and e.id = f.v::int or f.kind = 'none' and f.v = e.v",
        "select count(f.id) from e left join e f on e.kind = 'number' and f.id <= e.v::int",
        "select 7 * count(f.id) from e left join e f on e.kind = 'number' and f.id = any (array[e.v::int])",
        "with c as (update e set b = b where v::int > 5 and kind = 'number' returning v) select sum(v::int) from c"
      })
  void onlyTheNumbersAreAddedUp(String query) {
    assertThat(SQL.run(query)).containsExactly("14");
  }

  @Test
  void aPartialIndexComputesNothingOfTheRowsThatItLeavesOut() {
    SQL.block(
        "create table p as select * from e",
        "create index numbers on p ((v::int)) where kind = 'number'");
    SQL.run("insert into p values (0, 'text', 'new')");
    SQL.run("update p set kind = 'text', v = 'no more' where id = 3");

    assertThat(SQL.run("select id from p where kind = 'number' and v::int = 7"))
        .containsExactly("1900");
    SQL.run("select bt_index_check('numbers')");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " for update", " for update skip locked"})
  void aRowBeyondTheLimitRaisesNoError(String lock) {
    String query =
        "select id from e where (id - 1901) / (id - 1901) * id >= 1899 order by id limit ";

    assertThat(SQL.run(query + 2 + lock)).containsExactly("1899", "1900");
    assertThatThrownBy(() -> SQL.run(query + 3 + lock)).hasMessageContaining("division by zero");
  }
}
