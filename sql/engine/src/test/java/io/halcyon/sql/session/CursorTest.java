package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What cursors show, and for how long; PostgreSQL 15 answers alike.
class CursorTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void fill() {
    sql.run("create table t (a int primary key, b int)");
    sql.run("insert into t select i, 0 from generate_series(1, 3000) i");
  }

  @ParameterizedTest
  @ValueSource(strings = {"select 1", "move 1 in c"})
  void aCursorDoesNotSeeWhatItsTransactionWritesLater(String before) {
    sql.run("begin; declare c cursor for select * from t order by a; " + before);
    sql.run("update t set b = 1; delete from t where a = 3000; insert into t values (5000, 5)");
    assertThat(sql.run("fetch all from c")).endsWith("2999,0", "3000,0");
  }

  @Test
  void aFailureOfItsQueryIsTheCursorsNotTheWriters() {
    sql.run("begin; declare c cursor for select 1 / (a - 3000) from t order by a");
    sql.run("update t set b = 1 where a = 1");
    assertThatThrownBy(() -> sql.run("fetch all from c")).hasMessageContaining("division by zero");
  }

  @Test
  void aCursorThatHasFailedDoesNotGoOnBehindWhatItMissed() {
    sql.run("begin; declare c cursor for select 1 / (a - 1) from t order by a; savepoint s");
    assertThatThrownBy(() -> sql.run("fetch c")).hasMessageContaining("division by zero");
    assertThatThrownBy(() -> sql.run("rollback to s; fetch c"))
        .hasMessageContaining("division by zero");
  }

  @Test
  void aCursorEndsWithTheSavepointInWhichItWasDeclared() {
    sql.run("begin; declare before cursor for select 1");
    sql.run("savepoint s; declare after cursor for select 2; rollback to s");
    assertThat(sql.run("fetch before")).containsExactly("1");
    assertThatThrownBy(() -> sql.run("fetch after")).hasMessageContaining("does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "begin; %s; commit"})
  void aCursorWithHoldOutlastsItsCommitAndLaterRollbacks(String around) {
    sql.run(around.formatted("declare h cursor with hold for select a from t order by a"));
    sql.run("delete from t");
    assertThat(sql.run("begin; fetch 2 from h; rollback")).containsExactly("1", "2");
    assertThat(sql.run("fetch all from h")).hasSize(2998);
    sql.run("discard all");
    assertThatThrownBy(() -> sql.run("fetch h")).hasMessageContaining("does not exist");
  }

  @Test
  void aCursorWithHoldEndsWithItsRollback() {
    sql.run("begin; declare h cursor with hold for table t; rollback");
    assertThatThrownBy(() -> sql.run("fetch h")).hasMessageContaining("does not exist");
  }

  @Test
  void aTransactionWhoseHeldCursorFailsDoesNotCommit() {
    sql.run("begin; insert into t values (0, 0); declare h cursor with hold for select 1/a from t");
    assertThatThrownBy(() -> sql.run("commit")).hasMessageContaining("division by zero");
    assertThat(sql.run("select count(*) from t")).containsExactly("3000");
  }

  @Test
  void rowsCanBeSkippedButNotFetchedAgain() {
    sql.run("begin; declare c cursor for select a from t order by a");
    assertThat(sql.run("fetch relative 3 from c")).containsExactly("3");
    assertThatThrownBy(() -> sql.run("fetch 0 from c")).hasMessageContaining("only scan forward");
  }
}
