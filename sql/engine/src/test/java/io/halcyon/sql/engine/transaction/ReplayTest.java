package io.halcyon.sql.engine.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SessionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the replay of a transaction whose commit meets a conflict (docs/internals/replay.md).
class ReplayTest {
  private final SessionRunner session = new SessionRunner();
  private final SessionRunner other = new SessionRunner(session.storage);
  private byte[] markerKey = {};
  private int commits;

  @BeforeEach
  void makeTables() {
    session.run(
        """
        create table marker (id int primary key, n int);
        create table items (id int primary key, price numeric, doc jsonb);
        create table log (id serial primary key, note text);
        insert into items values (1, 1.0, '{"a": 1}'), (2, 2, null)
        """);
    session.storage.committing = key -> markerKey = key;
    session.run("insert into marker values (1, 0)");
    session.storage.committing = _ -> {};
  }

  /// Fails the next commits that write `marker`, and runs a statement in another session before the
  /// first.
  private void failCommits(int times, String meanwhile, Failure failure) {
    commits = 0;
    session.storage.committing =
        key -> {
          if (Arrays.equals(key, markerKey) && ++commits <= times) {
            if (commits == 1 && !meanwhile.isEmpty()) {
              other.run(meanwhile);
            }
            throw new HalcyonException(failure);
          }
        };
  }

  private void conflict(int times, String meanwhile) {
    var conflict = new TxnConflict(TxnConflict.Cause.READ_CHANGED, "", new byte[0], 0, "");
    failCommits(times, meanwhile, new Failure.MustRestart(conflict));
  }

  private void commitAfterConflict(String meanwhile) {
    session.run("update marker set n = n + 1");
    conflict(1, meanwhile);
    session.run("commit");
    assertThat(commits).isEqualTo(2);
    assertThat(session.run("select n from marker")).containsExactly("1");
  }

  private SqlError failedCommit(String meanwhile) {
    session.run("update marker set n = n + 1");
    conflict(1, meanwhile);
    SqlError error = fails("commit");
    assertThat(error.sqlState()).isEqualTo("40001");
    assertThat(session.session().state()).isEqualTo(SessionState.IDLE);
    assertThat(session.run("select n from marker")).containsExactly("0");
    return error;
  }

  private SqlError fails(String sql) {
    SqlError error = catchThrowableOfType(SqlError.class, () -> session.run(sql));
    assertThat(error).as(sql).isNotNull();
    return error;
  }

  private List<String> counts() {
    return session.run(
        "select replays, diverged, refused from halcyon_stat_replays where datname = 'halcyon'");
  }

  @Test
  void writesFollowTheNewSnapshotIfTheClientSawNoDifference() {
    session.run("begin");
    session.run("select count(*) from items where id > 0");
    session.run("insert into log (note) select sum(price) from items");

    commitAfterConflict("update items set price = 5 where id = 2");

    assertThat(session.run("select * from log")).containsExactly("1,6.0");
    assertThat(counts()).containsExactly("1,0,0");
    assertThat(session.run("select retries, rows from pg_stat_statements where query = 'commit'"))
        .containsExactly("1,0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select price from items where id = 1 | update items set price = 1.00 where id = 1",
        "select doc from items where id = 1 | update items set doc = '{\"a\": 1.0}' where id = 1",
        "select doc from items where id = 2 | update items set doc = 'null' where id = 2",
        "select 1 from items where id = 3 | insert into items values (3)",
        "select id from items order by price | update items set price = 0 where id = 2",
        "update items set doc = null where price > 1 | update items set price = 9 where id = 1",
        "copy items to stdout | delete from items where id = 2",
        "do $$ begin raise notice '%', (select count(*) from items); end $$ | delete from items",
        "declare c cursor for select id from items order by 1; fetch 1 c | delete from items where id = 1",
        "select 'items'::regclass::oid::regclass | alter table items rename to things",
        "select * from items where false | alter table items add extra int"
      })
  void aResultThatWouldDifferFailsTheTransaction(String pair) {
    String[] sql = pair.split(" \\| ", 2);
    session.run("begin");
    session.run(sql[0]);

    assertThat(failedCommit(sql[1]).detail()).contains("a replay changed the result of ");
    assertThat(counts()).containsExactly("1,1,0");
  }

  @Test
  void rowsThatTheClientHasNotFetchedMayChange() {
    session.run("begin; declare c cursor for select id from items order by 1; fetch 1 c");
    commitAfterConflict("delete from items where id = 2");
  }

  @Test
  void eachStatementKeepsItsCurrentQuery() {
    String insert = "insert into log (note) values (current_query())";
    session.run("begin");
    session.run(insert);

    commitAfterConflict("");

    assertThat(session.run("select note from log")).containsExactly(insert);
  }

  @Test
  void volatileFunctionsRepeatTheirValues() {
    session.run("create extension pgcrypto; create extension \"uuid-ossp\"; begin");
    List<String> seen =
        session.run(
            """
            insert into log (note)
            select concat_ws(' ', random(), gen_random_uuid(), uuid_generate_v1mc(), gen_salt('bf'),
              gen_random_bytes(5), now())
            from generate_series(1, 1500) returning id, note, xmin
            """);

    commitAfterConflict("insert into log (note) values ('other')");

    assertThat(session.run("select id, note, xmin from log where note <> 'other'"))
        .containsExactlyInAnyOrderElementsOf(seen);
    assertThat(session.run("select currval('log_id_seq'), nextval('log_id_seq')"))
        .containsExactly("1500,1502");
  }

  @Test
  void statementsAfterOneThatNeedsMoreSequenceValuesDrawAgain() {
    session.run("select nextval('log_id_seq')");
    session.run("begin");
    assertThat(session.run("select currval('log_id_seq'), lastval()")).containsExactly("1,1");
    session.run("do $$ begin insert into log (note) select 'item' from items; end $$");
    session.run("insert into log (note) values ('last')");

    commitAfterConflict("insert into items values (3)");

    assertThat(session.run("select * from log order by 1"))
        .containsExactly("2,item", "3,item", "5,item", "6,last");
  }

  @Test
  void aSequenceThatTheTransactionHasRestartedDoesNotRepeatItsValuesAfterwards() {
    session.run("select nextval('log_id_seq'); select nextval('log_id_seq')");
    session.run("begin; truncate log restart identity; insert into log (note) values ('first')");

    commitAfterConflict("");

    session.run("insert into log (note) values ('second')");
    assertThat(session.run("select * from log order by 1")).containsExactly("1,first", "2,second");
  }

  @Test
  void savepointsAndErrorsAreRepeated() {
    session.run("begin; savepoint a; insert into log (note) values ('undone')");
    assertThat(fails("insert into items values (1)").sqlState()).isEqualTo("23505");
    assertThat(fails("select 1").sqlState()).isEqualTo("25P02");
    session.run("rollback to a");
    assertThat(fails("selec").sqlState()).isEqualTo("42601");
    session.run("rollback to a; insert into log (note) values ('kept'); release a");

    commitAfterConflict("");

    assertThat(session.run("select * from log")).containsExactly("2,kept");
  }

  @Test
  void anErrorThatWouldNotHappenAgainIsAChangedResult() {
    session.run("begin; savepoint a");
    var _ = fails("insert into items values (1)");
    session.run("rollback to a");

    var _ = failedCommit("delete from items");
  }

  @ParameterizedTest
  @ValueSource(strings = {"55P03", "53400", "57014", "08006", "58030", "XX000"})
  void anErrorThatAFunctionHasRaisedIsComparedWhateverItsCode(String code) {
    String check =
        "do $$ begin if exists (select from items) then raise sqlstate '%s'; end if; end $$"
            .formatted(code);
    session.run("begin; savepoint a");
    assertThat(fails(check).sqlState()).isEqualTo(code);
    session.run("rollback to a");
    commitAfterConflict("");

    session.run("update marker set n = 0");
    session.run("begin; savepoint a");
    assertThat(fails(check).sqlState()).isEqualTo(code);
    session.run("rollback to a");
    assertThat(failedCommit("delete from items").detail()).contains("a replay changed the result");
  }

  @ParameterizedTest
  @ValueSource(strings = {"55P03", "57014", "XX000"})
  void aStatementThatFailsOnlyInTheReplayGivesASerializationFailure(String code) {
    session.run("begin");
    session.run(
        "do $$ begin if not exists (select from items) then raise sqlstate '%s'; end if; end $$"
            .formatted(code));

    assertThat(failedCommit("delete from items").detail()).contains("a replay changed the result");
  }

  @Test
  void theFieldsOfAnErrorAreCompared() {
    session.run("begin; savepoint a");
    var _ = fails("do $$ begin raise 'no' using column = (select count(*) from items); end $$");
    session.run("rollback to a");

    assertThat(failedCommit("delete from items").detail()).contains("a replay changed the result");
  }

  @Test
  void eachStatementHasTheSettingsAndRoleThatItHad() {
    session.run("create role clerk; grant all on log, marker to clerk");
    session.run("begin");
    String note = "insert into log (note) values (current_user || ' ' || %s)";
    String tenant = "coalesce(current_setting('app.tenant', true), 'none')";
    session.run(note.formatted(tenant));
    session.run("set local role clerk; set app.tenant = 'a'");
    session.run(note.formatted(tenant));
    session.run("select set_config('app.tenant', 'b', true)");
    session.run(note.formatted(tenant));

    commitAfterConflict("");

    assertThat(session.run("select note from log order by id"))
        .containsExactly("test none", "clerk a", "clerk b");
    assertThat(session.run("select current_user, current_setting('app.tenant')"))
        .containsExactly("test,a");
  }

  @Test
  void aPrivilegeThatWasRevokedMeanwhileFailsTheReplay() {
    session.run("create role clerk; grant all on items, marker to clerk");
    session.run("begin; set local role clerk; select count(*) from items");

    var _ = failedCommit("revoke all on items from clerk");
  }

  @Test
  void aPreparedStatementIsTheOneThatRan() {
    session.run("begin; prepare p as insert into log (note) values ('first'); execute p");
    session.run("deallocate p; prepare p as insert into log (note) values ('second')");

    commitAfterConflict("");

    session.run("execute p");
    assertThat(session.run("select note from log order by id")).containsExactly("first", "second");
  }

  @Test
  void ddlTemporaryTablesAndCopiedDataAreRepeated() {
    session.run("begin; create table made (id serial primary key, t text)");
    session.run("create temp table scratch (t text) on commit drop");
    session.toCopy.addAll(List.of("a\n".getBytes(UTF_8), "b\n".getBytes(UTF_8)));
    session.run("copy scratch from stdin");
    session.run("insert into made (t) select t from scratch order by t returning id");

    commitAfterConflict("");

    assertThat(session.run("select * from made order by 1")).containsExactly("1,a", "2,b");
    assertThat(session.run("select nextval('made_id_seq')")).containsExactly("3");
  }

  @Test
  void theClientReceivesEachRowAndNoticeOnce() {
    conflict(2, "");
    List<String> rows =
        session.run(
            """
            do $$ begin raise notice 'once'; end $$;
            select id from items order by 1;
            update marker set n = n + 1 returning n + 10
            """);

    assertThat(commits).isEqualTo(3);
    assertThat(rows).containsExactly("1", "2", "11");
    assertThat(session.notices).containsExactly("NOTICE: once");
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete from items where id = 2", "update items set price = 7"})
  void theLastStatementOfAMessageCommitsOnlyWithTheRowsThatItHasSent(String meanwhile) {
    conflict(1, meanwhile);

    SqlError error = fails("update marker set n = 1; select price from items order by id");

    assertThat(error.sqlState()).isEqualTo("40001");
    assertThat(session.run("select n from marker")).containsExactly("0");
  }

  @Test
  void aChainedTransactionIsReplayedWithoutTheOneBeforeIt() {
    session.run("begin; insert into log (note) values ('before'); commit and chain");
    session.run("insert into log (note) values ('after')");

    commitAfterConflict("");

    assertThat(session.run("select note from log order by id")).containsExactly("before", "after");
  }

  @Test
  void aProcedureThatHasCommittedIsNotRunAgain() {
    conflict(1, "");
    String sql =
        """
        do $$ begin
          insert into log (note) values ('once'); commit; update marker set n = 1;
        end $$
        """;

    assertThat(fails(sql).sqlState()).isEqualTo("40001");
    assertThat(session.run("select note from log")).containsExactly("once");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select setval('log_id_seq', 5) | it has called setval",
        "select pg_advisory_lock(1) | session-level advisory locks",
        "fetch held | a cursor of an earlier transaction",
        "select pg_stat_reset_single_table_counters('log'::regclass) | reset statistics"
      })
  void anEffectOutsideTheTransactionPreventsItsReplay(String pair) {
    String[] parts = pair.split(" \\| ", 2);
    session.run("declare held cursor with hold for select id from items");
    session.run("begin");
    session.run(parts[0]);

    assertThat(failedCommit("").detail()).contains("cannot be replayed because", parts[1]);
    assertThat(counts()).containsExactly("0,0,1");

    session.run("begin");
    commitAfterConflict("");
  }

  @Test
  void whatIsKeptIsBounded() {
    session.run("begin");
    String large = "select length('%s')".formatted("x".repeat(1 << 20));
    for (int i = 0; i < 6; i++) {
      session.run(large + " + " + i);
    }

    assertThat(failedCommit("").detail()).contains("its statements take more than 16777216 bytes");
  }

  @Test
  void aCommitThatMayHaveHappenedIsNotReplayed() {
    session.run("begin; update marker set n = n + 1");
    failCommits(1, "", new Failure.Ambiguous("no answer"));

    assertThat(fails("commit").sqlState()).isEqualTo("40003");
    assertThat(commits).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"repeatable read", "read committed"})
  void otherLevelsAreNotReplayed(String level) {
    session.run("begin isolation level " + level);

    assertThat(failedCommit("").detail()).doesNotContain("replay");
    assertThat(counts()).containsExactly("0,0,0");
  }

  @Test
  void theLevelMayBeChosenAfterBegin() {
    session.run("set default_transaction_isolation = 'read committed'");
    session.run("begin");
    session.run("set transaction isolation level serializable");
    commitAfterConflict("");
  }

  @Test
  void replaysEndWhenEachMeetsAConflict() {
    session.run("begin; update marker set n = n + 1");
    conflict(Integer.MAX_VALUE, "");

    assertThat(fails("commit").detail()).contains("it has been replayed 100 times");
    assertThat(commits).isEqualTo(101);
    assertThat(session.session().state()).isEqualTo(SessionState.IDLE);
  }

  @Test
  void theReplaysOfALongTransactionRepeatABoundedMultipleOfItsSteps() {
    session.run("begin");
    for (int i = 0; i < 248; i++) {
      session.run("select 1");
    }
    session.run("update marker set n = n + 1");
    conflict(Integer.MAX_VALUE, "");

    assertThat(fails("commit").detail()).contains("it has been replayed 7 times");
  }

  @Test
  void aFunctionThatRaisesTheErrorItselfRunsOnce() {
    List<String> runs = new ArrayList<>();
    session.noticed = () -> runs.add("run");
    session.run("begin");

    SqlError error = fails("do $$ begin raise notice 'run'; raise serialization_failure; end $$");

    assertThat(error.sqlState()).isEqualTo("40001");
    assertThat(runs).hasSize(1);
    session.run("rollback");
    assertThat(counts()).containsExactly("0,0,1");
  }

  @Test
  void aReplayDoesNotBringBackTheSequenceValuesOfAPooledSessionsLastUser() {
    session.run("select nextval('log_id_seq')");
    session.session().reset();
    session.run("begin");

    commitAfterConflict("");

    assertThat(fails("select currval('log_id_seq')").sqlState()).isEqualTo("55000");
    assertThat(fails("select lastval()").sqlState()).isEqualTo("55000");
  }

  @Test
  void aCopyInAutocommitModeIsReplayed() {
    session.toCopy.add("1\t5\n".getBytes(UTF_8));
    session.run("delete from marker");
    conflict(1, "");

    session.run("copy marker from stdin");

    assertThat(commits).isEqualTo(2);
    assertThat(session.run("select n from marker")).containsExactly("5");
  }
}
