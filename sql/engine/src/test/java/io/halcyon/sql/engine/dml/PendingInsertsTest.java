package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The inserts of routines check their keys late, and behave as if they did at once
/// (docs/internals/two-phase-commit.md#inserts-in-routines).
class PendingInsertsTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void createTables() {
    sql.run(
        """
        create table t (id int primary key, name text unique, k int);
        create index on t (k);
        create table child (id int primary key, parent int references t);
        create sequence s;
        insert into t values (1, 'one', 0)
        """);
  }

  /// The first insert takes the snapshot, without which no check is left for later.
  private static String block(String body) {
    return "do $$ declare n int = 0; begin insert into t values (2);\n%s;\nend $$".formatted(body);
  }

  private SqlError errorOf(String text) {
    return catchThrowableOfType(SqlError.class, () -> sql.run(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "insert into t values (3); insert into t values (4, 'one')",
        "for i in 3..600 loop insert into t values (i); end loop",
        "loop n = n + 1; insert into t values (n + 2); end loop",
        "perform 1 / n",
        "raise exception 'later'",
        "raise exception using errcode = '40001'",
        "raise notice 'later'",
        "execute 'not SQL'",
        "delete from t where id = 1",
        "truncate t cascade",
        "drop table if exists missing",
        "alter table t drop constraint t_pkey cascade",
        "begin perform from t; exception when others then null; end",
        "commit",
        "rollback",
        "perform nextval('s')",
        "perform setval('s', 9)",
        "perform pg_advisory_lock(1)",
        "perform pg_sleep(3600)"
      })
  void aDuplicatePrecedesWhatFollowsIt(String later) {
    SqlError error = errorOf(block("insert into t values (1);\n" + later));

    assertThat(error.sqlState()).isEqualTo("23505");
    assertThat(error.detail()).isEqualTo("Key (id)=(1) already exists.");
    assertThat(error.context())
        .isEqualTo("PL/pgSQL function inline_code_block line 2 at SQL statement");
    assertThat(sql.notices).isEmpty();
    assertThat(sql.run("select count(*), nextval('s'), pg_advisory_unlock(1) from t"))
        .containsExactly("1,1,f");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          insert into t values (3); insert into t values (3)                   | 23505
          insert into t values (3, 'a'); insert into t values (4, 'a')         | 23505
          insert into child values (1, 3); insert into t values (3)            | 23503
          insert into child values (1, 3); insert into t values (1)            | 23503
          insert into t values (1); insert into child values (1, 3)            | 23505
          insert into child values (1, 3); delete from child                   | 23503
          insert into child values (1, 1); delete from t where id = 1          | 23503
          insert into t values (3); insert into child values (1, 3)            |
          delete from t where id = 1; insert into t values (1, 'one')          |
          insert into t values (3); delete from t; insert into t values (3)    |
          insert into t values (3); insert into t values (3) on conflict do nothing |
          """)
  void checksAndWritesKeepTheirOrder(String body, String state) {
    assertThat(sql.sqlState(block(body))).isEqualTo(state);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t where id = 3",
        "t where id > 2",
        "t where name = 'c'",
        "t where k = 7",
        "t where k + 0 = 7",
        "t join child on parent = t.id"
      })
  void aReadSeesThem(String rows) {
    sql.run(
        block(
            """
            insert into t values (3, 'c', 7); insert into child values (1, 3);
            select count(*) into n from %s; raise notice '%%', n
            """
                .formatted(rows)));

    assertThat(sql.notices).containsExactly("NOTICE: 1");
  }

  @Test
  void aHandlerSeesTheVariablesAsTheyWereAtTheDuplicate() {
    sql.run(
        """
        create procedure add(id int) language plpgsql as 'begin insert into t values (id); end'
        """);

    sql.run(
        block(
            """
            insert into t values (5);
            begin
              for i in 3..9 loop call add(i); n = i; end loop;
            exception when unique_violation then
              insert into t values (n);
            end
            """));

    assertThat(sql.run("select id from t order by id")).containsExactly("1", "2", "4", "5");
  }

  @Test
  void aFailedStatementLeavesNothingBehindItsSavepoint() {
    sql.run(
        """
        create function copy() returns trigger language plpgsql as
          'begin insert into t values (new.id); return null; end';
        create trigger copy after insert on child for each row execute function copy();
        begin; insert into child values (8), (9); savepoint a
        """);

    assertThat(sql.sqlState("insert into child values (3), (1), (4)")).isEqualTo("23505");

    sql.run("rollback to a; insert into child values (3); commit");
    assertThat(sql.run("select id from t order by id")).containsExactly("1", "3", "8", "9");
  }

  @Test
  void aDeferredTriggerFailsItsCommit() {
    sql.run(
        """
        create function copy() returns trigger language plpgsql as
          'begin insert into t values (new.id); return null; end';
        create constraint trigger copy after insert on child initially deferred
          for each row execute function copy();
        begin; insert into child values (3), (1)
        """);

    assertThat(sql.sqlState("commit")).isEqualTo("23505");
    assertThat(sql.run("select count(*) from child")).containsExactly("0");
  }

  @Test
  void theErrorHasTheSettingsOfItsStatement() {
    sql.run("create table times (at timestamptz primary key); set timezone = 'UTC'");
    String insert = "insert into times values ('2020-01-01 00:00Z')";

    SqlError error = errorOf(block(insert + ";" + insert + "; set timezone = 'Asia/Tokyo'"));

    assertThat(error.detail()).isEqualTo("Key (at)=(2020-01-01 00:00:00+00) already exists.");
  }

  @Test
  void theErrorShowsNoKeyThatItsUserMayNotRead() {
    sql.run(
        """
        create role clerk login; grant insert on t to clerk;
        create procedure look() language plpgsql security definer as 'begin perform from t; end'
        """);
    var clerk = new SessionRunner(sql.storage, "clerk", Map.of(), true);

    var failure = clerk.ask(block("insert into t values (1); call look()")).error();

    assertThat(failure).extracting("sqlState", "detail").containsExactly("23505", null);
  }

  @Test
  void serialValuesHaveNoGapAndAreReservedInFewCommits() {
    sql.run("create table log (id serial primary key, parent int references t)");
    int[] keys = {0};
    sql.storage.committing = _ -> keys[0]++;

    sql.run(block("for i in 1..600 loop insert into log (parent) values (1); end loop"));

    assertThat(keys[0]).as("the rows and the sequence's positions").isLessThan(620);
    assertThat(sql.run("select count(*), max(id), nextval('log_id_seq') from log"))
        .containsExactly("600,600,601");
  }
}
