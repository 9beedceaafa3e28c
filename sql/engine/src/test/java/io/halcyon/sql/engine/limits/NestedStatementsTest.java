package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Short statements in which each level uses the one below twice are answered or refused; to write
/// them out would take the heap, or for ever. `@` stands for the level below.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class NestedStatementsTest {
  private static final int LEVELS = 40;

  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void table() {
    sql.run("create table t (id int primary key, n int)");
    sql.run("insert into t values (1, 1), (2, 2), (3, 3)");
  }

  private static String nested(String innermost, String level, int levels) {
    String text = innermost;
    for (int i = 0; i < levels; i++) {
      text = level.replace("@", text);
    }
    return text;
  }

  private static String chain(String level, int levels) {
    StringBuilder text = new StringBuilder("with c0 as (select 1 a)");
    for (int i = 1; i <= levels; i++) {
      text.append(", c%d as (%s)".formatted(i, level.replace("@", "c" + (i - 1))));
    }
    return text + " select a from c" + levels;
  }

  private void assertRefused(String statement) {
    assertThatThrownBy(() -> sql.run(statement))
        .isInstanceOfSatisfying(
            SqlError.class,
            e -> {
              assertThat(e.sqlState()).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
              assertThat(e.hint()).contains("temporary table");
            });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select a + a - a a from (@) x; select a from (@) y where a > 2; 3",
        "select a + a - a a from (@) x; select sum(a) from (@) y; 6",
        "select a + a - a a from (@) x; select a from (@) y order by a desc limit 1; 3",
        "select a + a - a a from (@) x; select a from t join (@) y on a = id where a < 2; 1",
        "select a + a - a a from (@) x; select (select a from (@) y where a = t.n limit 1) from t"
            + " where id = 2; 2",
        "select a + a - a a from (@) x group by 1; select a from (@) y where a > 2; 3",
        "select case a when 0 then 0 else a end a from (@) x; select a from (@) y where a > 2; 3"
      })
  void conditionsAreNotMovedDownForEver(String level, String query, String answer) {
    String inner = nested("select id a from t", level, LEVELS);

    assertThat(sql.run(query.replace("@", inner))).containsExactly(answer);
  }

  @Test
  void theOperandOfACaseIsFoldedOnce() {
    String value = nested("id", "case @ when 1 then 2 when 2 then 1 end", LEVELS);

    assertThat(sql.run("select " + value + " from t where id = 1")).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(@ between 1 and 2)::int", "(@ in (id, n))::int"})
  void operandsAreRepeatedUpToABound(String level) {
    String query = "select %s from t where id = 1";

    assertThat(sql.run(query.formatted(nested("id", level, 8)))).containsExactly("1");
    assertRefused(query.formatted(nested("id", level, LEVELS)));
  }

  @Test
  void viewsAreRepeatedUpToABound() {
    sql.run("create view v0 as select 1 a");
    for (int i = 1; i <= 10; i++) {
      sql.run("create view v%d as select x.a from v%d x, v%2$d y".formatted(i, i - 1));
    }

    assertThat(sql.run("select a from v10")).containsExactly("1");
    assertRefused("select 0" + " + (select a from v10)".repeat(100));
  }

  @Test
  void aLongStatementIsNotTakenForOneThatRepeats() {
    assertThat(sql.run("select count(*) from (values (0, 0)" + ", (1, 2)".repeat(150_000) + ") v"))
        .containsExactly("150001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select x.a from @ x, @ y",
        "select a from @ union select a from @",
        "select a from @ where a in (select a from @)"
      })
  void tablesOfAWithAreRepeatedUpToABound(String level) {
    assertThat(sql.run(chain(level, 12))).containsExactly("1");
    assertRefused(chain(level, LEVELS));
  }

  @Test
  void viewsThatDoubleAColumnAreNotChangedThroughAndLeaveTheCatalogReadable() {
    sql.run("create table doubled0 (id int, a int)");
    for (int i = 1; i <= 40; i++) {
      sql.run("create view doubled%d as select id, a + a as a from doubled%d".formatted(i, i - 1));
    }
    sql.run("update doubled5 set id = a");
    assertRefused("update doubled40 set id = a");
    assertRefused(
        "update doubled12 set id = (select greatest(%s))".formatted("a, ".repeat(90) + "a"));
    assertThat(
            sql.run(
                "select is_insertable_into from information_schema.tables where table_name = 'doubled40'"))
        .containsExactly("NO");
  }
}
