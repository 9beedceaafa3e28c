package io.halcyon.sql.engine.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The tables and functions of `pg_cron`, without a scheduler.
class CronExtensionTest {
  private final SessionRunner sql = new SessionRunner();
  private SessionRunner ann;

  @BeforeEach
  void install() {
    sql.run("create extension pg_cron");
    sql.run("create role ann login; create role bob login; grant usage on schema cron to ann, bob");
    ann = new SessionRunner(sql.storage, "ann", Map.of(), true);
  }

  @Test
  void aNameIsScheduledOncePerRole() {
    assertThat(sql.run("select cron.schedule('n', '@daily', 'select 1')")).containsExactly("1");
    assertThat(sql.run("select cron.schedule('n', '5 seconds', 'select 2')")).containsExactly("1");
    ann.run("select cron.schedule('n', '@daily', 'select 3')");
    ann.run("select cron.schedule('@hourly', 'select 4')");

    assertThat(sql.run("select * from cron.job order by jobid"))
        .containsExactly(
            "1,5 seconds,select 2,localhost,5432,halcyon,test,t,n",
            "3,@daily,select 3,localhost,5432,halcyon,ann,t,n",
            "4,@hourly,select 4,localhost,5432,halcyon,ann,t,NULL");
    assertThat(ann.run("select cron.unschedule('n'), cron.unschedule(4)")).containsExactly("t,t");
    assertThat(sql.run("select jobid from cron.job union all select jobid from cron.job_binding"))
        .containsExactly("1", "1");
  }

  @Test
  void schedulingIsTransactional() {
    sql.run("begin; select cron.schedule('n', '@daily', 'select 1'); rollback");

    assertThat(sql.run("table cron.job")).isEmpty();
  }

  @Test
  void aRoleSeesAndChangesOnlyItsOwn() {
    sql.run("select cron.schedule('theirs', '@daily', 'select 1')");
    sql.run("insert into cron.job_run_details (jobid, username) values (1, 'test'), (2, 'ann')");
    ann.run("select cron.schedule('mine', '@daily', 'select 1')");

    assertThat(ann.run("select jobname from cron.job")).containsExactly("mine");
    assertThat(ann.run("delete from cron.job_run_details returning jobid")).containsExactly("2");
    assertThat(ann.sqlState("select cron.unschedule(1)")).isEqualTo("42704");
    assertThat(ann.sqlState("select cron.unschedule('theirs')")).isEqualTo("42704");
    for (String denied :
        new String[] {
          "update cron.job set active = false",
          "insert into cron.job (schedule, command) values ('@daily', '')",
          "table cron.job_binding",
          "select cron.alter_job(2, active := false)",
          "select cron.schedule_in_database('n', '@daily', '', 'halcyon')",
          "select cron.put_job('n', '@daily', '', 'halcyon', 'ann', true)",
          "drop extension pg_cron"
        }) {
      assertThat(ann.sqlState(denied)).as(denied).isEqualTo("42501");
    }
  }

  @Test
  void onlyASuperuserNamesAnotherOwner() {
    sql.run("grant execute on all functions in schema cron to ann");
    sql.run("select cron.schedule_in_database('n', '@daily', 'select 1', 'halcyon', 'bob', false)");
    ann.run("select cron.schedule_in_database('n', '@daily', 'select 1', 'halcyon')");
    ann.run("select cron.alter_job(2, schedule := '@hourly', active := false)");

    assertThat(ann.sqlState("select cron.alter_job(1, command := '')")).isEqualTo("42704");
    assertThat(ann.sqlState("select cron.alter_job(2, username := 'bob')")).isEqualTo("42501");
    assertThat(
            ann.sqlState("select cron.schedule_in_database('m', '@daily', '', 'halcyon', 'bob')"))
        .isEqualTo("42501");
    assertThat(sql.run("select username, schedule, active from cron.job order by jobid"))
        .containsExactly("bob,@daily,f", "ann,@hourly,f");
  }

  @Test
  void theOwnerIsTheCurrentUser() {
    sql.run(
        """
        create function as_ann() returns bigint security definer set search_path = pg_catalog
          language sql as $$select cron.schedule('definer', '@daily', '')$$;
        alter function as_ann owner to ann;
        select as_ann();
        set role bob;
        select cron.schedule('role', '@daily', '');
        reset role
        """);

    assertThat(sql.run("select jobname, username from cron.job order by jobid"))
        .containsExactly("definer,ann", "role,bob");
  }

  @Test
  void aRolesTemporaryObjectsHideNothingFromTheFunctions() {
    sql.run("grant execute on all functions in schema cron to ann");
    ann.run(
        """
        create temp view pg_roles as
          select oid, true as rolsuper, 1 / 0 = 1 as rolcanlogin from pg_catalog.pg_roles;
        create temp table text (i int);
        create temp table pg_database ()
        """);

    assertThat(
            ann.sqlState("select cron.schedule_in_database('n', '@daily', '', 'halcyon', 'bob')"))
        .isEqualTo("42501");
    assertThat(ann.run("select cron.schedule('n', '@daily', '')")).containsExactly("1");
  }

  @Test
  void theDatabasesOwnerAddsNoCodeToTheTables() {
    sql.run("alter database halcyon owner to ann");
    ann.run("create function f() returns trigger language plpgsql as 'begin return new; end'");
    ann.run("create function g(bigint) returns text language sql as 'select null::text'");

    for (String denied :
        new String[] {
          "create trigger t before insert on cron.job_run_details for each row execute function f()",
          "create policy p on cron.job using (g(jobid) = '')",
          "create index on cron.job (jobname)",
          "create cast (bigint as text) with function g(bigint) as implicit",
          "create function cron.put_job(int) returns int language sql as 'select 1'",
          "create operator pg_catalog.! (rightarg = bigint, function = g)",
          "alter schema cron owner to ann"
        }) {
      assertThat(ann.sqlState(denied)).as(denied).isEqualTo("42501");
    }
  }

  @Test
  void aRolesOwnTableCannotUseTheTriggers() {
    ann.run("create temp table mine (like cron.job)");
    ann.run(
        "create trigger t after insert on mine for each row execute function cron.bind_job('x')");

    assertThat(
            ann.sqlState(
                "insert into mine values (1, '@daily', '', '', 1, 'halcyon', 'bob', true)"))
        .isEqualTo("42501");
  }

  @Test
  void aJobThatCouldNotRunIsRefused() {
    sql.run("create role nobody; select cron.schedule('@daily', '')");
    sql.run("create database closed");
    sql.run("revoke connect on database closed from public");
    String inDatabase = "select cron.schedule_in_database('n', '@daily', '', %s)";

    Map.of(
            "select cron.schedule('61 * * * *', '')",
            "22023",
            "select cron.schedule('@reboot', '')",
            "0A000",
            "select cron.schedule('n', '@daily', null)",
            "22004",
            "select cron.schedule('@daily', repeat('x', 70000))",
            "54000",
            "update cron.job set schedule = 'often'",
            "22023",
            "update cron.job set nodename = 'elsewhere'",
            "0A000",
            inDatabase.formatted("'missing'"),
            "3D000",
            inDatabase.formatted("'closed', 'ann'"),
            "42501",
            inDatabase.formatted("'halcyon', 'missing'"),
            "42704",
            inDatabase.formatted("'halcyon', 'nobody'"),
            "28000")
        .forEach((text, state) -> assertThat(sql.sqlState(text)).as(text).isEqualTo(state));
  }

  @Test
  void aRolesJobsAreLimitedButCountedOnlyInALargeTable() {
    sql.run("set session_replication_role = replica");
    sql.run(
        """
        insert into cron.job (jobid, schedule, command, username)
        select i, '@daily', '', 'ann' from generate_series(2001, 2999) i
        """);
    InMemoryStorage.Counts counts = sql.storage.count();
    sql.run("select cron.schedule('@daily', '')");
    assertThat(counts.rowsRead + counts.rowsEvaluated).isLessThan(999);

    sql.run("select setval('cron.jobid_seq', 3000)");
    ann.run("select cron.schedule('@daily', '')");

    assertThat(ann.sqlState("select cron.schedule('@daily', '')")).isEqualTo("54000");
  }

  @Test
  void theRowsOfADumpAreLoadedInactive() {
    sql.toCopy.add(
        "7\t@reboot\tselect 1\tlocalhost\t5432\telsewhere\tgone\tt\tn\n"
            .getBytes(StandardCharsets.UTF_8));
    sql.run("copy cron.job from stdin");

    assertThat(sql.run("select jobid, active from cron.job")).containsExactly("7,f");
    assertThat(sql.notices).contains("WARNING: job 7 is loaded inactive");
    assertThat(sql.sqlState("select cron.alter_job(7, active := true)")).isEqualTo("0A000");
  }

  @Test
  void itsObjectsGoOnlyWithIt() {
    assertThat(sql.run("select extconfig::regclass[] from pg_extension where extname = 'pg_cron'"))
        .containsExactly("{cron.job,cron.jobid_seq,cron.job_run_details,cron.runid_seq}");
    assertThat(
            sql.run(
                """
                select oid from pg_proc where pronamespace = 'cron'::regnamespace
                union select oid from pg_class where relnamespace = 'cron'::regnamespace and relkind <> 'i'
                except select objid from pg_depend where deptype = 'e'
                """))
        .as("objects that a dump would create again")
        .isEmpty();
    assertThat(sql.sqlState("drop table cron.job_state")).isEqualTo("2BP01");
    assertThat(sql.sqlState("alter table cron.job rename to other")).isEqualTo("2BP01");
    assertThat(sql.sqlState("alter schema cron rename to other")).isEqualTo("2BP01");
    assertThat(sql.sqlState("create extension pg_cron")).isEqualTo("42710");
    sql.run("create view jobs as table cron.job");
    assertThat(sql.sqlState("drop extension pg_cron")).isEqualTo("2BP01");

    sql.run("drop extension pg_cron cascade");
    sql.run("create extension if not exists pg_cron with schema pg_catalog");
    sql.run("drop extension pg_cron");

    assertThat(sql.run("select to_regnamespace('cron'), to_regclass('jobs')"))
        .containsExactly("NULL,NULL");
    assertThat(ann.sqlState("create extension pg_cron")).isEqualTo("42501");
  }

  @Test
  void onlyASuperuserChangesTheSettings() {
    sql.run(
        "alter database halcyon owner to ann; alter database halcyon set cron.timezone = 'CET'");
    for (String change :
        List.of(
            "set cron.launch_active_jobs = off",
            "set cron.timezone = 'UTC'",
            "reset cron.timezone")) {
      assertThat(ann.sqlState("alter database halcyon " + change)).as(change).isEqualTo("42501");
    }
    ann.run("alter database halcyon reset all");

    assertThat(sql.run("select setconfig from pg_db_role_setting"))
        .containsExactly("{cron.timezone=CET}");
  }

  @Test
  void aSettingIsRefusedWhereItWouldHaveNoEffect() {
    for (String text :
        List.of(
            "set cron.timezone = 'CET'",
            "select set_config('cron.launch_active_jobs', 'off', false)",
            "alter role ann set cron.timezone = 'CET'",
            "alter role ann in database halcyon set cron.launch_active_jobs = off",
            "create function f() returns int set cron.timezone = 'CET' return 1")) {
      assertThat(sql.sqlState(text)).as(text).isEqualTo("55P02");
    }
  }
}
