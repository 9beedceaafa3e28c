package io.halcyon.sql.auth.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The records that need no setting.
class DefaultRecordsTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final AuditedSession admin = new AuditedSession(storage);

  @BeforeEach
  void create() {
    admin.run("create user app; create table salaries (id int primary key, n int)");
  }

  private AuditedSession app() {
    return new AuditedSession(storage, "app", Map.of());
  }

  @Test
  void aGrantNamesItsTablePrivilegeAndGrantee() {
    assertThat(admin.run("grant select, update (n) on salaries to app"))
        .containsExactly(
            "attempt ROLE GRANT public.salaries", "SUCCEEDED ROLE GRANT public.salaries");
    assertThat(admin.lines.getFirst().details())
        .containsEntry("privileges", "SELECT, UPDATE")
        .containsEntry("grantees", "app")
        .containsEntry("statement", "GRANT select, \"update\" (n) ON TABLE salaries TO app");
  }

  @Test
  void aChangeOfARoleShowsItsAttributesAndThatThePasswordChanged() {
    admin.run("alter role app superuser password 'hunter2' valid until '2030-01-01'");
    assertThat(admin.details("statement"))
        .containsOnly("ALTER ROLE app SUPERUSER PASSWORD ? VALID UNTIL '2030-01-01'");
    admin.run("alter role app password null");
    assertThat(admin.details("statement")).containsOnly("ALTER ROLE app PASSWORD NULL");
  }

  @Test
  void storedSettingsShowTheirValue() {
    assertThat(admin.run("alter role app set statement_timeout = '5s'"))
        .containsExactly("attempt SETTING ALTER ROLE app", "SUCCEEDED SETTING ALTER ROLE app");
    assertThat(admin.details("value")).containsOnly("5s");
    admin.run("alter role app set halcyon.max_memory = '64MB'");
    assertThat(admin.details("value")).containsOnly("64MB");
    assertThat(app().sqlState("alter system set lock_timeout = 7")).isEqualTo("42501");
    assertThat(admin.sqlState("alter system set lock_timeout = 7")).isEqualTo("0A000");
    assertThat(admin.briefs())
        .containsExactly(
            "attempt SETTING ALTER SYSTEM SET lock_timeout",
            "FAILED SETTING ALTER SYSTEM SET lock_timeout");
    assertThat(admin.lines.getLast().details())
        .containsEntry("setting", "lock_timeout")
        .containsEntry("value", "7");
  }

  @Test
  void theOutcomeListsWhatACascadeHasDropped() {
    admin.run("create view paid as select * from salaries");
    admin.run("drop table salaries cascade");
    assertThat(admin.lines.getLast().detail("objects")).contains("public.salaries", "public.paid");
  }

  @Test
  void theOutcomeListsTheObjectsWhosePrivilegesOrOwnerChanged() {
    for (String sql :
        List.of("grant select on salaries to app", "alter table salaries owner to app")) {
      admin.run(sql);
      assertThat(admin.lines.getLast().detail("objects")).isEqualTo("public.salaries");
    }
    admin.run("alter role app createdb");
    assertThat(admin.lines.getLast().detail("objects")).isEqualTo("app");
  }

  @Test
  void queriesDmlAndSessionStatementsHaveNoRecord() {
    assertThat(
            admin.run(
                """
                begin; insert into salaries values (1, 1); select * from salaries; set work_mem = 99;
                select set_config('app.user', 'x', true); commit; reset role; reset all; vacuum
                """))
        .isEmpty();
    assertThat(admin.run("discard all")).isEmpty();
  }

  @Test
  void theOutcomeFollowsTheTransaction() {
    assertThat(admin.run("begin; create table a ()")).containsExactly("attempt DDL CREATE TABLE a");
    assertThat(admin.run("savepoint s; create table b (); rollback to s"))
        .containsExactly("attempt DDL CREATE TABLE b", "ROLLED_BACK DDL CREATE TABLE b");
    assertThat(admin.run("commit")).containsExactly("SUCCEEDED DDL CREATE TABLE a");

    admin.run("begin; create table c ()");
    assertThat(admin.sqlState("create table a ()")).isEqualTo("42P07");
    assertThat(admin.briefs())
        .containsExactly(
            "attempt DDL CREATE TABLE a",
            "FAILED DDL CREATE TABLE a",
            "ROLLED_BACK DDL CREATE TABLE c");
    assertThat(admin.run("commit")).isEmpty();
  }

  @Test
  void closingTheSessionRollsBack() {
    admin.run("begin; drop table salaries");
    admin.session.close();
    assertThat(admin.briefs()).endsWith("ROLLED_BACK DDL DROP TABLE public.salaries");
  }

  @Test
  void statementsInRoutinesFollowHandlersAndCommits() {
    assertThat(
            admin.run(
                """
                do $$ begin
                  create table a ();
                  begin execute 'grant all on a to app'; raise 'no'; exception when others then end;
                  commit;
                  create table b ();
                  rollback;
                end $$
                """))
        .containsExactly(
            "attempt DDL CREATE TABLE a",
            "attempt ROLE GRANT public.a",
            "ROLLED_BACK ROLE GRANT public.a",
            "SUCCEEDED DDL CREATE TABLE a",
            "attempt DDL CREATE TABLE b",
            "ROLLED_BACK DDL CREATE TABLE b");
  }

  @Test
  void aDefinersFunctionShowsItsOwnerAndName() {
    admin.run(
        """
        create role boss superuser;
        create function promote() returns void language plpgsql security definer
          as $$ begin alter role app createdb; end $$;
        alter function promote() owner to boss
        """);
    AuditedSession app = app();
    assertThat(app.run("select promote()"))
        .containsExactly("attempt ROLE ALTER ROLE app", "SUCCEEDED ROLE ALTER ROLE app");
    assertThat(app.lines.getFirst().event().role()).isEqualTo("boss");
    assertThat(app.details("routine")).containsOnly("promote");
  }

  @Test
  void aCommitWithoutAnAnswerIsUnknown() {
    admin.run("begin; create table a ()");
    storage.committing =
        _ -> {
          throw new HalcyonException(new Failure.Ambiguous("the answer was lost"));
        };
    assertThat(admin.sqlState("commit")).isEqualTo("40003");
    assertThat(admin.briefs()).containsExactly("UNKNOWN DDL CREATE TABLE a");
  }

  private void loseNextCommit() {
    storage.committing =
        _ -> {
          storage.committing = _ -> {};
          throw new SqlError("40001", "lost");
        };
  }

  @Test
  void aRetryHasItsOwnAttemptAndOnlyOneSucceeds() {
    loseNextCommit();
    assertThat(admin.run("insert into salaries select 1, length(set_config('role', 'none', true))"))
        .containsExactly(
            "attempt ROLE SET ROLE none",
            "ROLLED_BACK ROLE SET ROLE none",
            "attempt ROLE SET ROLE none",
            "SUCCEEDED ROLE SET ROLE none");
    assertThat(admin.details("cause")).containsExactly("", "retry", "", "");
    assertThat(admin.details("retry")).containsExactly("", "", "1", "1");
  }

  @Test
  void soHasAReplay() {
    admin.run("begin; insert into salaries values (1, 1); set local role app");
    loseNextCommit();
    assertThat(admin.run("commit"))
        .containsExactly(
            "ROLLED_BACK ROLE SET ROLE app",
            "attempt ROLE SET ROLE app",
            "SUCCEEDED ROLE SET ROLE app");
    assertThat(admin.details("retry")).containsExactly("", "1", "1");
  }

  @Test
  void everyWayToChangeTheRoleIsRecorded() {
    for (String sql :
        List.of(
            "set role app",
            "reset role",
            "select set_config('ROLE', 'app', false)",
            "discard all",
            "do $$ begin set local role app; end $$",
            "set session authorization app",
            "set session authorization default")) {
      assertThat(admin.run(sql)).as(sql).hasSize(2).last().asString().startsWith("SUCCEEDED ROLE");
    }
  }

  @Test
  void eachRefusalIsRecordedOnceEvenIfItIsHandled() {
    admin.run(
        "create function peek() returns int language sql as 'select n from salaries limit 1'");
    AuditedSession app = app();
    for (String sql :
        List.of(
            "select * from salaries",
            "select * from salaries",
            "select peek()",
            "delete from salaries",
            "copy salaries from stdin",
            "copy salaries to stdout",
            "create temp table mine as select * from salaries",
            "do $$ begin perform peek(); exception when others then end $$")) {
      var _ = app.sqlState(sql);
      assertThat(app.details("reason"))
          .as(sql)
          .containsExactly("permission denied for table salaries");
      assertThat(app.lines.getFirst().stage()).isEqualTo("REFUSED");
    }
    assertThat(app.sqlState("drop table salaries")).isEqualTo("42501");
    assertThat(app.briefs())
        .containsExactly(
            "attempt DDL DROP TABLE public.salaries", "REFUSED DDL DROP TABLE public.salaries");
    assertThat(app.sqlState("copy salaries to '/etc/x'")).isEqualTo("42501");
    assertThat(app.briefs()).containsExactly("REFUSED READ COPY salaries");
  }

  @Test
  void administrativeFunctionsAreNotUndoneByARollback() {
    assertThat(admin.run("begin; select pg_stat_reset(), pg_terminate_backend(77); rollback"))
        .containsExactly(
            "attempt ADMIN pg_stat_reset",
            "SUCCEEDED ADMIN pg_stat_reset",
            "attempt ADMIN pg_terminate_backend 77",
            "SUCCEEDED ADMIN pg_terminate_backend 77");
    assertThat(admin.lines.getLast().detail("result")).isEqualTo("false");
    AuditedSession app = app();
    assertThat(app.sqlState("select pg_drop_replication_slot('s')")).isEqualTo("42501");
    assertThat(app.briefs())
        .containsExactly(
            "attempt FEED pg_drop_replication_slot s", "REFUSED FEED pg_drop_replication_slot s");
    assertThat(app.sqlState("backup database halcyon to vault")).isEqualTo("42501");
    assertThat(app.briefs()).endsWith("REFUSED BACKUP BACKUP database halcyon");
  }

  @Test
  void dmlThatAdministersIsRecorded() {
    assertThat(admin.run("update pg_database set datistemplate = true where datname = 'halcyon'"))
        .hasSize(2);
    admin.run("create extension pg_cron");
    assertThat(admin.run("select cron.schedule('trim', '5 4 * * *', 'delete from salaries')"))
        .containsExactly("attempt JOB cron.schedule trim", "SUCCEEDED JOB cron.schedule trim");
    assertThat(admin.details("arguments"))
        .containsOnly("schedule => 5 4 * * *, command => DELETE FROM salaries");
    assertThat(admin.run("update cron.job set active = false"))
        .containsExactly("attempt WRITE UPDATE cron.job", "SUCCEEDED WRITE UPDATE cron.job");
  }

  @Test
  void everyWriteOfSchedulesIsRecorded() {
    String insert = "insert into cron.job (schedule, command) values ('@daily', 'select 1')";
    admin.run("create extension pg_cron; prepare adding as " + insert);
    Map.of(
            "explain analyze " + insert,
            "EXPLAIN",
            "explain analyze execute adding",
            "EXPLAIN",
            "with added as (" + insert + ") select 1",
            "SELECT",
            "copy cron.job (schedule, command) from stdin",
            "COPY",
            "copy (" + insert + " returning jobid) to stdout",
            "INSERT")
        .forEach((sql, tag) ->
            assertThat(admin.run(sql))
                .as(sql)
                .containsExactly(
                    "attempt WRITE " + tag + " cron.job", "SUCCEEDED WRITE " + tag + " cron.job"));
    assertThat(admin.run("explain " + insert)).isEmpty();

    admin.run(
        """
        create function add_job() returns trigger language plpgsql as $$ begin %s; return null; end $$;
        create trigger adding after truncate on salaries execute function add_job()
        """
            .formatted(insert));
    assertThat(admin.run("truncate salaries")).contains("SUCCEEDED WRITE INSERT cron.job");
  }

  @Test
  void ddlThatBecomesAJobHasOneAttempt() {
    admin.run("insert into salaries select g, g from generate_series(1, 3000) g");
    assertThat(admin.run("create index concurrently on salaries (n)"))
        .containsExactly(
            "attempt DDL CREATE INDEX public.salaries",
            "SUCCEEDED DDL CREATE INDEX public.salaries");
  }

  @Test
  void nothingHappensWithoutItsRecord() {
    admin.broken = true;
    assertThat(admin.sqlState("drop table salaries")).isEqualTo("58030");
    assertThat(admin.sqlState("set role app")).isEqualTo("58030");
    assertThat(admin.sqlState("select * from salaries")).isNull();
  }

  @Test
  void statementsBeyondTheBoundShareOneOutcome() {
    admin.run(
        """
        do $$ begin
          for i in 1..5000 loop set local role none; end loop;
          begin set local role none; set local role none; raise 'no'; exception when others then end;
          set local role none;
        end $$
        """);
    List<AuditedSession.Line> ends =
        admin.lines.stream().filter(line -> !line.stage().equals("attempt")).toList();
    assertThat(ends).hasSize(5_003 + 1);
    long unknown = ends.stream().filter(line -> line.stage().equals("UNKNOWN")).count();
    assertThat(unknown).isBetween(4L, 2_000L);
    assertThat(ends.getLast().brief()).isEqualTo("SUCCEEDED MISC LONG TRANSACTION");
    assertThat(ends.getLast().details())
        .containsEntry("positions", (5_004 - unknown) + "-5003")
        .containsEntry("rolled_back", "5001-5002");
  }
}
