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
        "begin; table t; set transaction read only",
        "begin; set transaction_read_only = on",
        "begin; table t; set local transaction_read_only = on",
        "begin; select set_config('transaction_read_only', 'on', true)",
        "begin; savepoint a; set transaction read only; savepoint b; rollback to b"
      })
  void readOnlyIsHeededAfterAQuery(String message) {
    sql.run("create table t (a int)");
    sql.run(message);
    assertThatThrownBy(() -> sql.run("insert into t values (1)"))
        .hasMessageContaining("read-only transaction");
  }

  @Test
  void readOnlyIsHeededWithinAMessageAndEndsWithIt() {
    sql.run("create table t (a int)");
    assertThatThrownBy(() -> sql.run("set transaction read only; insert into t values (1)"))
        .hasMessageContaining("read-only transaction");
    sql.run("set transaction_read_only = on");
    assertThat(sql.run("insert into t values (1) returning a")).containsExactly("1");
  }

  @Test
  void readOnlyIsUndoneWithItsSavepoint() {
    sql.run("create table t (a int)");
    sql.run("begin; savepoint a; set transaction read only; rollback to a");
    assertThat(sql.run("insert into t values (1); commit; table t")).containsExactly("1");
  }

  @Test
  void whoHasReadStaysReadOnly() {
    sql.run("create table t (a int)");
    sql.run("begin read only; table t");
    assertThatThrownBy(() -> sql.run("set transaction read write"))
        .hasMessageContaining("must be set before any query");
  }

  @ParameterizedTest
  @CsvSource({
    "begin isolation level repeatable read, repeatable read",
    "begin; set transaction_isolation = 'read committed', read committed",
    "set default_transaction_isolation = 'read committed', read committed",
    "begin isolation level read committed; commit, serializable"
  })
  void theIsolationThatIsToldIsTheTransactions(String message, String isolation) {
    sql.run(message);
    assertThat(sql.run("show transaction_isolation")).containsExactly(isolation);
    assertThat(sql.run("select current_setting('transaction_isolation')"))
        .containsExactly(isolation);
    assertThat(sql.run("select setting from pg_settings where name = 'transaction_isolation'"))
        .containsExactly(isolation);
  }

  @ParameterizedTest
  @ValueSource(strings = {"set session authorization alice", "set role alice"})
  void nobodyIsToldThatTheyAreAnotherUserNow(String statement) {
    assertThatThrownBy(() -> sql.run(statement)).hasMessageContaining("not supported");
  }
}
