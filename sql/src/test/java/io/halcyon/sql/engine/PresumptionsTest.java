package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.answer.Answer;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Inserts that leave it to their commits to find their keys vacant (ADR 77): no client can tell.
class PresumptionsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void create() {
    sql.run("create table parent (id int primary key)");
    sql.run("create table t (id int primary key, code int unique, parent int references parent)");
    sql.run("insert into t values (1, 1)");
  }

  private int requests(String statement) {
    int before = sql.storage.requests.get();
    sql.run(statement);
    return sql.storage.requests.get() - before;
  }

  private String error(String statement) {
    Answer.Failure error = Objects.requireNonNull(sql.ask(statement).error());
    return error.sqlState() + " " + error.detail();
  }

  @Test
  void anInsertByItselfAsksNobodyAndOneInABlockDoes() {
    assertThat(requests("insert into t values (2, 2), (3, 3) returning id")).isZero();
    sql.run("begin");
    assertThat(requests("insert into t values (4, 4)")).isOne();
    assertThat(error("insert into t values (1, 5)")).startsWith("23505");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          values (1, 1); (id)=(1)
          values (2, 2), (3, 1); (code)=(1)
          values (1, 2, 404); (id)=(1)
          values (1, 2) returning 1 / (id - 1); (id)=(1)
          """)
  void aKeyThatIsTakenIsTheFirstThingWrong(String rest, String key) {
    assertThat(error("insert into t " + rest)).isEqualTo("23505 Key " + key + " already exists.");
    assertThat(sql.run("select id from t")).containsExactly("1");
  }

  @Test
  void theStatementIsNotRunAgainWithOtherValues() {
    sql.run("create table s (id serial primary key)");
    sql.run("insert into s values (1)");
    assertThat(error("insert into s default values"))
        .isEqualTo("23505 Key (id)=(1) already exists.");
    assertThat(sql.run("insert into s default values returning id")).containsExactly("2");
  }

  @Test
  void aFunctionCanCatchItsOwnDuplicate() {
    sql.run(
        """
        create function tried() returns int language plpgsql as $$
        begin insert into t values (1, 9); return 0;
        exception when unique_violation then return 7; end $$\
        """);
    sql.run("create table d (id int primary key, n int default tried())");
    assertThat(sql.run("insert into d values (1) returning n")).containsExactly("7");
  }

  @Test
  void whoHasMetADuplicateAsksFirstForAWhile() {
    assertThat(error("insert into t values (1, 2)")).startsWith("23505");
    for (int i = 0; i < Presumptions.WARY_INSERTS; i++) {
      assertThat(requests("insert into parent values (" + i + ")")).isOne();
    }
    assertThat(requests("insert into parent values (-1)")).isZero();
  }
}
