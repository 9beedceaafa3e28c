package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Built-in functions in `FROM` that refer to earlier items.
class LateralFunctionsTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table t (id int primary key, tags int[], parts jsonb, n text);
        insert into t select i, (array[i, null, -i])[1:nullif(i % 5, 4)],
          jsonb_build_array(jsonb_build_object('qty', i % 7), '{}'::jsonb), i
          from generate_series(1, 1500) i;
        update t set n = 'bad', parts = '1' where id = 40
        """);
  }

  /// A subquery in `$id` makes the functions run for each row.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "t, unnest(tags || $id) x",
        "t left join unnest(tags[1:$id]) with ordinality x on true",
        "t join unnest(tags[1:$id]) x on x < 0 and x > -id - 1",
        "t left join unnest(tags[1:$id]) x on x < 0",
        "t, rows from (unnest(tags), generate_series(1, $id % 3), abs(-id)) with ordinality x",
        "t, jsonb_to_recordset(nullif(parts, to_jsonb($id - 39))) x (qty int) where id <> 40",
        "t, generate_series(1, 2500 * ($id = 7)::int) x, generate_series(x, 2) y",
        "t u, lateral (select sum(x) from t, generate_series(u.id, $id) x where t.id < 5) s where u.id < 4"
      })
  void rowsAreThoseOfACallForEachRow(String from) {
    String query = "select * from " + from;

    assertThat(SQL.run(query.replace("$id", "t.id")))
        .isNotEmpty()
        .isEqualTo(SQL.run(query.replace("$id", "(select t.id from generate_series(1, 1))")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"generate_series(n::int, id + 1)", "jsonb_array_elements(parts)"})
  void aRowBeyondTheLimitDoesNotFail(String call) {
    String query = "select id from (select * from t order by id offset 0) t, " + call;

    assertThat(SQL.run(query + " limit 78")).hasSize(78);
    assertThatThrownBy(() -> SQL.run(query + " limit 79"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.isOfValue()).isTrue());
  }

  @Test
  void argumentsAreCompiledOnceAndCallsAreCounted() {
    long before = CompiledExpression.compilations();

    String plan =
        String.join(
            "\n", SQL.run("explain analyze select x from t, generate_series(id + 1, id + 2) x"));

    assertThat(CompiledExpression.compilations() - before).isLessThan(100);
    assertThat(plan).containsPattern("Function Scan.* rows=2 loops=1500");
  }
}
