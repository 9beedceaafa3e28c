package io.halcyon.sql.plpgsql.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.session.SilentClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Bodies that end their transaction, or lose it (docs/internals/sql-execution.md#functions). More
/// is in `answers/procedures.txt`.
class ProceduresTest {
  private final SessionRunner sql = new SessionRunner();
  private int commits;

  @BeforeEach
  void make() {
    sql.run(
        """
        create table t (id int primary key);
        create procedure two() language plpgsql as
          'begin insert into t values (1); commit; insert into t values (2); end';
        create procedure pinned() language plpgsql set lock_timeout = 1 as 'begin call two(); end';
        create procedure in_sql() language sql as 'call two()';
        create function f() returns void language plpgsql as 'begin call two(); end'
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "begin; call two()",
        "insert into t values (0); call two()",
        "call two(); select 1",
        "do 'begin insert into t values (1); commit; end'; select 1 / 0",
        "do 'begin rollback; end'; insert into t values (1)",
        "commit; call two()",
        "select f()",
        "call pinned()",
        "call in_sql()",
        "do 'begin execute ''call two()''; end'",
        "do 'begin begin call two(); exception when division_by_zero then null; end; end'"
      })
  void nobodyEndsATransactionThatIsNotItsOwn(String text) {
    assertThat(sql.ask(text).error()).extracting(Answer.Failure::sqlState).isEqualTo("2D000");
    sql.run("rollback");
    assertThat(sql.run("table t")).isEmpty();
  }

  private void lose(int commit) {
    sql.storage.committing =
        _ -> {
          if (++commits == commit) {
            throw new HalcyonException(
                new Failure.MustRestart(
                    new TxnConflict(TxnConflict.Cause.READ_CHANGED, "", new byte[0], 0, "")));
          }
        };
  }

  @ParameterizedTest
  @ValueSource(strings = {"call two()", "do 'begin call two(); end'"})
  void whatHasCommittedNothingIsRunAgain(String text) {
    lose(1);
    sql.run(text);
    assertThat(sql.run("table t")).containsExactly("1", "2");
  }

  @Test
  void whatHasCommittedSomethingIsNot() {
    lose(2);
    assertThat(sql.ask("call two()").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("40001");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @Test
  void aProcedureRunsWithItsCallersRights() {
    sql.run(
        "create user alice; create schema closed; create procedure closed.p() language sql as ''");
    SessionRunner alice = new SessionRunner(sql.storage, "alice", Map.of());
    for (String text : List.of("call two()", "call closed.p()", "drop procedure two")) {
      assertThat(alice.ask(text).error()).extracting(Answer.Failure::sqlState).isEqualTo("42501");
    }
  }

  @Test
  void noCallOfABatchCommits() {
    ReusableStatement call = ReusableStatement.of("call two()", List.of());
    assertThatThrownBy(
            () -> call.runEach(sql.session(), List.of(_ -> new Object[0]), SilentClient.INSTANCE))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("2D000"));
    sql.session().onStatementFailed();
    assertThat(sql.run("table t")).isEmpty();
  }
}
