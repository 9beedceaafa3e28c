package io.halcyon.sql.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// For how long settings hold.
class SessionSettingsTest {
  private final SessionRunner sql = new SessionRunner();

  @Test
  void anApplicationsOwnSettingMayBeLocalFromTheStart() {
    assertThat(sql.run("begin; set local app.tenant = 7; show app.tenant")).containsExactly("7");
    assertThat(sql.run("commit; show app.tenant")).containsExactly("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset app.tenant", "reset all", "discard all"})
  void anApplicationsOwnSettingIsNotLeftToThePoolsNextUser(String reset) {
    sql.run("set app.tenant = 7");
    sql.run(reset);
    assertThat(sql.run("show app.tenant")).containsExactly("");
  }

  @ParameterizedTest
  @CsvSource({
    "set datestyle = dmy; commit, 2",
    "set datestyle = dmy; rollback, 1",
    "savepoint a; set datestyle = dmy; savepoint b; rollback to a; commit, 1",
    "savepoint a; set datestyle = dmy; release a; commit, 2",
    "set datestyle = dmy; set local datestyle to default; commit, 2",
    "set local datestyle = dmy; commit, 1",
    "set local datestyle = ymd; set datestyle = dmy; commit, 2",
    "set datestyle = dmy; set local datestyle = ymd; commit, 2"
  })
  void statementsGoByWhatATransactionHasLeft(String block, String month) {
    sql.run("begin; " + block.replace(";", "; select 1;"));
    assertThat(sql.run("select extract(month from '01/02/2003'::date)")).containsExactly(month);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select 1; begin read only",
        "table t; begin read only",
        "begin; table t; set transaction read only"
      })
  void readOnlyIsHeededAfterAQuery(String message) {
    sql.run("create table t (a int)");
    sql.run(message);
    assertThatThrownBy(() -> sql.run("insert into t values (1)"))
        .hasMessageContaining("read-only transaction");
  }
}
