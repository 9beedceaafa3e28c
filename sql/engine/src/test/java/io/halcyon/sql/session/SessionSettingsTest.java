package io.halcyon.sql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Map;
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
  @CsvSource({"debug1, DEBUG INFO NOTICE WARNING", "notice, INFO NOTICE WARNING", "ERROR, INFO"})
  void aClientGetsTheMessagesThatItHasAskedFor(String level, String severities) {
    sql.run("set client_min_messages = " + level);

    sql.run("do $$ begin raise debug 'a'; raise info 'b'; raise notice 'c'; end $$");
    sql.run("commit");

    assertThat(sql.notices.stream().map(notice -> notice.split(":", -1)[0]))
        .containsExactly(severities.split(" ", -1));
    assertThatThrownBy(() -> sql.run("set client_min_messages = loud"))
        .hasMessageContaining("invalid value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"discard sequences", "discard all"})
  void whatSequencesGaveIsNotLeftToThePoolsNextUser(String reset) {
    sql.run("create sequence s");
    sql.run("select nextval('s')");

    sql.run(reset);

    assertThatThrownBy(() -> sql.run("select currval('s')")).hasMessageContaining("not yet");
    assertThatThrownBy(() -> sql.run("select lastval()")).hasMessageContaining("not yet");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UPDATE", "SHARE"})
  void aReadOnlyTransactionLocksNoRows(String strength) {
    sql.run("create table t (id int primary key)");
    sql.run("begin read only");

    assertThatThrownBy(() -> sql.run("select * from t where id = 1 for " + strength))
        .hasMessage("cannot execute SELECT FOR " + strength + " in a read-only transaction");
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
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "'europe/berlin', Europe/Berlin, 02:00:00+02",
        "'CET', CET, 02:00:00+02",
        "'UTC+3', UTC+3, 21:00:00-03",
        "'GMT-05:30', GMT-05:30, 05:30:00+05:30",
        "'+02:00', +02:00, 22:00:00-02",
        "-5, <-05>+05, 19:00:00-05",
        "5.5, <+05:30>-05:30, 05:30:00+05:30",
        "interval '02:00' hour to minute, <+02>-02, 02:00:00+02",
        "'EST', EST, 19:00:00-05"
      })
  void timeZonesAreReadAsPostgresReadsThem(String said, String shown, String midnight) {
    sql.run("set time zone " + said);
    assertThat(sql.run("show timezone")).containsExactly(shown);
    assertThat(sql.run("select '2020-07-01 00:00+00'::timestamptz").getFirst()).endsWith(midnight);
  }

  @Test
  void aReadOnlyTransactionLeavesSequencesAlone() {
    sql.run("create sequence s");
    sql.run("set default_transaction_read_only = on");
    assertThatThrownBy(() -> sql.run("select nextval('s')")).hasMessageContaining("read-only");
    assertThatThrownBy(() -> sql.run("select setval('s', 9)")).hasMessageContaining("read-only");
  }

  @Test
  void noTransactionIsChainedToNone() {
    assertThatThrownBy(() -> sql.run("commit and chain"))
        .hasMessageContaining("only be used in transaction blocks");
  }

  @Test
  void aPreparedStatementHasTheTypesThatItNames() {
    sql.run("prepare half (numeric) as select $1 / 2");
    assertThat(sql.run("execute half(5)")).containsExactly("2.5000000000000000");
    assertThatThrownBy(() -> sql.run("prepare bad as table nothing"))
        .hasMessageContaining("does not exist");
  }

  @Test
  void discardAllLetsGoOfAdvisoryLocks() {
    sql.run("select pg_advisory_lock(1)");
    sql.run("discard all");
    assertThat(sql.run("select pg_advisory_unlock(1)")).containsExactly("f");
  }

  @Test
  void anArgumentKeepsItsLength() {
    sql.run("create table c (code char(3))");
    sql.run("prepare p as insert into c values ($1)");
    sql.run("execute p('USD')");
    assertThat(sql.run("table c")).containsExactly("USD");
    sql.run("prepare b(bit(3)) as select $1");
    assertThat(sql.run("execute b(B'101')")).containsExactly("101");
  }

  @Test
  void aLocalSettingHoldsForTheRestOfItsMessage() {
    sql.run("create schema s; create table s.t (i int); create table t (i int)");
    sql.run("insert into t values (1)");
    sql.run("set local search_path = s; delete from t");
    assertThat(sql.run("table t")).containsExactly("1");
  }

  @Test
  void aSettingWithoutEffectSaysSo() {
    sql.run("set geqo_threshold = 5");

    assertThat(sql.notices)
        .containsExactly("NOTICE: parameter \"geqo_threshold\" has no effect here");
    assertThat(sql.run("select short_desc from pg_settings where name = 'geqo_threshold'"))
        .containsExactly("Has no effect.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "array_nulls = off",
        "transform_null_equals = on",
        "exit_on_error = on",
        "idle_session_timeout = '1s'",
        "timezone_abbreviations = 'India'"
      })
  void aValueThatWouldChangeResultsIsRefused(String assignment) {
    assertThat(sql.ask("set " + assignment).lines().getFirst()).startsWith("! 0A000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lc_monetary", "lc_numeric", "lc_time"})
  void anyLocaleIsAcceptedAsInTheFirstRelease(String name) {
    assertThat(sql.ask("select set_config('" + name + "', 'de_DE.UTF-8', false)").rows())
        .containsExactly(List.of("de_DE.UTF-8"));
  }

  @Test
  void anInvalidValueThatAnEarlierReleaseHasStoredLocksNobodyOut() {
    SessionRunner old = new SessionRunner(sql.storage, "test", Map.of("work_mem", "lots"));

    assertThat(old.run("show work_mem")).containsExactly("4MB");
    assertThat(old.ask("alter database halcyon set work_mem = lots").lines().getFirst())
        .startsWith("! 22023");
  }

  @Test
  void aGeneratedColumnHasTheWritersByteaOutputAndAnIndexItsOwn() {
    sql.run("create table t (b bytea, shown text generated always as (b::text) stored)");
    sql.run("create unique index on t ((b::text)); insert into t values ('A')");
    sql.run("set bytea_output = escape; insert into t values ('B')");

    assertThat(sql.ask("insert into t values ('A')").lines().getFirst()).startsWith("! 23505");
    assertThat(sql.run("select * from t order by b")).containsExactly("A,\\x41", "B,B");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cron.dom_dow_and_logic",
        "\"CRON\".log_run",
        "halcyon.max_stored_byte",
        "hnsw.ef_serch",
        "ivfflat.probe",
        "pg_stat_statements.track",
        "pg_trgm.word_similarity_threshold",
        "plpgsql.extra_error"
      })
  void anUnknownSettingUnderAKnownPrefixIsRefused(String name) {
    for (String holder : List.of("", "alter database halcyon ", "alter role all ")) {
      assertThat(sql.sqlState(holder + "set " + name + " = 1")).as(holder).isEqualTo("42704");
    }
  }

  @Test
  void oneThatAnEarlierReleaseHasStoredLocksNobodyOut() {
    sql.run(
        """
        alter database halcyon set ours.log_run = off;
        create function f() returns int set ours.log_run = off set ours.timezone = 'CET' return 1;
        create function g() returns text set earlier.tenant = 'a' return current_setting('halcyon.tenant', true)
        """);
    Map.copyOf(sql.storage.committed())
        .forEach((key, value) ->
            sql.storage.store(
                key,
                new String(value, ISO_8859_1)
                    .replace("ours.", "cron.")
                    .replace("earlier.", "halcyon.")
                    .getBytes(ISO_8859_1)));
    var engine = new DistributedSqlEngine(sql.storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);

    SessionRunner later = SessionRunner.connect(sql.storage, engine, "test", "halcyon", Map.of());

    assertThat(later.run("select f(), current_setting('ours.log_run', true)"))
        .containsExactly("1,NULL");
    assertThat(later.run("select pg_get_functiondef('f'::regproc) like '%SET%'"))
        .containsExactly("f");
    assertThat(later.sqlState("select g()")).isEqualTo("42704");
    later.run("alter function g reset halcyon.tenant");
    assertThat(later.run("select g()")).containsExactly("NULL");
  }
}
