package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is rolled back leaves nothing behind. A savepoint hides an earlier one of the same name
/// only for as long as it exists.
class SavepointTest {
  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @ValueSource(strings = {"savepoint a; release a", "savepoint b; savepoint a; rollback to b"})
  void changesOfTheSchemaGoBackToTheSavepointThatWasHidden(String inner) {
    sql.run("begin; savepoint a; create table t (a int); " + inner + "; rollback to a; commit");
    assertThatThrownBy(() -> sql.run("table t")).hasMessageContaining("does not exist");
  }

  @Test
  void aTableThatWasDroppedUnderAHiddenSavepointComesBack() {
    sql.run("create table t (a int); insert into t values (1)");
    sql.run("begin; savepoint a; drop table t; savepoint a; release a; rollback to a; commit");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"table", "temporary table"})
  void rowsGoBackToTheSavepointThatWasHidden(String kind) {
    sql.run("create " + kind + " t (a int)");
    sql.run("begin; savepoint a; insert into t values (1); savepoint a; release a");
    assertThat(sql.run("rollback to a; commit; table t")).isEmpty();
  }

  @Test
  void aSequenceThatWasRolledBackLeavesNothingToLaterObjects() {
    sql.run("begin; create sequence gone; select nextval('gone'); rollback");
    sql.run("begin; create sequence s start 1000");
    assertThat(sql.run("select nextval('s')")).containsExactly("1000");
    sql.run("rollback; create table t (a int primary key, b text)");
    assertThat(sql.run("table t")).isEmpty();
  }
}
