package io.halcyon.sql.engine.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// One scheduler under a clock that only the test moves. The sessions of the test live in the year
/// 2000, so a new job is due at once. `ScheduledSqlIT` has several routers.
class CronSchedulerTest {
  private static final String OUTCOMES =
      "select status, return_message from cron.job_run_details where end_time is not null order by runid";

  private final InMemoryStorage storage = new InMemoryStorage();
  private final FakeClock clock =
      new FakeClock(Instant.parse("2027-01-08T10:00:30Z").toEpochMilli());
  private final SchedulerRunner router = new SchedulerRunner(storage, clock);
  private final SessionRunner sql = new SessionRunner(storage, router.engine, "test");
  private final Semaphore started = new Semaphore(0);
  private final Semaphore proceed = new Semaphore(0);

  @BeforeEach
  void install() {
    sql.run("create extension pg_cron; create table t (v text); create role ann login");
    sql.run("grant all on t to ann");
  }

  @AfterEach
  void stop() {
    proceed.release(1_000);
    router.close();
  }

  private void await(String query, String... rows) {
    Eventually.isEqualTo(query, () -> sql.run(query), List.of(rows));
  }

  /// Returns the outcome of a job's run with this number.
  private String outcome(int run) {
    return Eventually.matches("run " + run, () -> sql.run(OUTCOMES), all -> all.size() >= run)
        .get(run - 1);
  }

  private String nextOutcome() {
    int ended = sql.run(OUTCOMES).size();
    clock.advance(Duration.ofMinutes(1));
    return outcome(ended + 1);
  }

  private void schedule(String user, String command) {
    sql.run(
        "select cron.schedule_in_database('j', '* * * * *', $c$%s$c$, 'halcyon', '%s')"
            .formatted(command, user));
  }

  private void holdRuns() {
    router.beforeCommand =
        () -> {
          started.release();
          proceed.acquireUninterruptibly();
        };
  }

  @Test
  void recordsHowEachRunEnds() {
    schedule("test", "insert into t values ('a'), ('b')");
    assertThat(outcome(1)).isEqualTo("succeeded,INSERT 0 2");
    schedule("test", "table t");
    assertThat(nextOutcome()).isEqualTo("succeeded,2 rows");
    schedule("test", "delete from t; select 1 / 0");
    assertThat(nextOutcome()).isEqualTo("failed,ERROR:  division by zero");
    schedule("test", "begin; delete from t");
    assertThat(nextOutcome()).contains("failed", "left a transaction open");
    schedule("test", "copy t from stdin");
    assertThat(nextOutcome()).contains("failed", "COPY");

    assertThat(sql.run("select count(*) from t")).containsExactly("2");
    assertThat(sql.run("show jobs")).isEmpty();
    await("select jobname, failures, last_error_code from halcyon_schedules", "j,3,0A000");
    assertThat(new SessionRunner(storage, router.engine, "ann").run("table halcyon_schedules"))
        .isEmpty();
  }

  @Test
  void missedTimesMakeOneRunWhichWaitsForTheLast() {
    holdRuns();
    schedule("test", "select 1");
    started.acquireUninterruptibly();

    clock.advance(Duration.ofMinutes(10));
    await("select overdue_seconds from halcyon_schedules", "570");
    assertThat(sql.run("select status from cron.job_run_details")).containsExactly("running");
    proceed.release(100);
    var _ = outcome(2);
    await("select overdue_seconds from halcyon_schedules", "0");
    var _ = nextOutcome();

    assertThat(sql.run("select start_time::time from cron.job_run_details order by runid"))
        .containsExactly("10:00:30", "10:10:30", "10:11:30");
  }

  @Test
  void timesAreInTheDatabasesCronTimeZone() {
    sql.run("alter database halcyon set cron.timezone = 'Asia/Tokyo'");
    sql.run("select cron.schedule('1 19 * * *', 'select 1')");
    var _ = outcome(1);

    assertThat(nextOutcome()).isEqualTo("succeeded,1 row");

    for (String setting : List.of("cron.timezone", "cron.launch_active_jobs")) {
      assertThatThrownBy(() -> sql.run("alter database halcyon set " + setting + " = 'Mars'"))
          .hasMessageContaining("Mars");
    }
  }

  @Test
  void aRouterWithoutClientsContinuesTheSchedule() {
    schedule("test", "select 1");
    var _ = outcome(1);
    router.close();

    try (var _ = new SchedulerRunner(storage, clock)) {
      assertThat(nextOutcome()).startsWith("succeeded");
    }
  }

  @Test
  void aSettingSuspendsAllJobs() {
    schedule("test", "select 1");
    var _ = outcome(1);

    sql.run("alter database halcyon set cron.launch_active_jobs = off");
    // A later job shows that a poll has seen the setting.
    sql.run("select cron.schedule('later', '@yearly', 'select 1')");
    await("select count(*) from halcyon_schedules", "2");
    clock.advance(Duration.ofMinutes(1));
    await("select overdue_seconds from halcyon_schedules where jobname = 'j'", "30");
    assertThat(sql.run(OUTCOMES)).hasSize(1);

    sql.run("alter database halcyon reset cron.launch_active_jobs");
    assertThat(outcome(2)).startsWith("succeeded");
  }

  @Test
  void aRunsSessionUserIsItsOwner() {
    schedule(
        "ann",
        "reset role; reset session authorization; insert into t values (session_user || current_user)");
    assertThat(outcome(1)).startsWith("succeeded");
    assertThat(sql.run("table t")).containsExactly("annann");

    schedule("ann", "set role halcyon");
    assertThat(nextOutcome()).contains("permission denied");
    sql.run("alter role ann nologin");
    assertThat(nextOutcome()).contains("not permitted to log in");
  }

  @Test
  void aRoleThatTakesTheOwnersNameDoesNotInheritTheJob() {
    schedule("ann", "select 1");
    var _ = outcome(1);

    sql.run("drop owned by ann; drop role ann; create role ann login superuser");
    assertThat(nextOutcome()).contains("role \"ann\" no longer exists");
    sql.run("select cron.alter_job(1, schedule := '*/1 * * * *')");
    assertThat(nextOutcome()).contains("role \"ann\" no longer exists");

    sql.run("select cron.alter_job(1, username := 'ann')");
    assertThat(nextOutcome()).startsWith("succeeded");
  }

  @Test
  void aDatabaseThatTakesTheTargetsNameDoesNotInheritTheJob() {
    sql.run("create database other");
    sql.run("select cron.schedule_in_database('j', '* * * * *', 'create table made ()', 'other')");
    assertThat(outcome(1)).isEqualTo("succeeded,CREATE TABLE");
    assertThat(SessionRunner.inDatabase(storage, "other").run("table made")).isEmpty();

    sql.run("drop database other");
    sql.run("create database other");

    assertThat(nextOutcome()).contains("database \"other\" no longer exists");
  }

  @Test
  void nothingRunsOnceAPlainRoleOwnsTheTables() {
    sql.run("alter table cron.job owner to ann; grant all on all tables in schema cron to ann");
    sql.run("grant usage on schema cron to ann; alter table cron.job_binding owner to ann");
    schedule("test", "select 1");

    await("select last_error_code from halcyon_schedules", "42501");
    assertThat(sql.run("table cron.job_run_details")).isEmpty();
  }

  @Test
  void aCanceledOrUnscheduledRunCommitsNothing() {
    holdRuns();
    schedule("ann", "insert into t values ('late')");
    started.acquireUninterruptibly();
    assertThat(sql.run("select kind, user_name, statement from halcyon_jobs"))
        .containsExactly("schedule,ann,SCHEDULE 1 j");
    assertThat(sql.sqlState("pause job 1")).isEqualTo("42809");

    new SessionRunner(storage, router.engine, "ann").run("cancel job 1");
    proceedWhenCanceling();
    assertThat(outcome(1)).isEqualTo("failed,job canceled");
    clock.advance(Duration.ofMinutes(1));
    started.acquireUninterruptibly();
    sql.run("select cron.unschedule(1)");
    proceedWhenCanceling();

    assertThat(outcome(2)).isEqualTo("failed,job canceled");
    assertThat(sql.run("table t")).isEmpty();
    await("table cron.job_state");
  }

  /// The owner reads the state with its next renewal, and has seen it by the one after that.
  private void proceedWhenCanceling() {
    await("select status from halcyon_jobs", "canceling");
    for (int renewals = 0; renewals < 3; renewals++) {
      storage.passTime(1);
      long until = storage.now + HlcTimestamp.packMillis(SchedulerRunner.LEASE.toMillis());
      Eventually.holds(
          "a renewal",
          () ->
              storage.readSnapshot(JobStore::runs).values().stream()
                  .allMatch(run -> run.until() == until));
    }
    proceed.release();
  }

  @Test
  void aLostRunIsUnknownAndCommitsNothingLater() {
    holdRuns();
    schedule("test", "insert into t values ('lost')");
    started.acquireUninterruptibly();
    Thread lost = Objects.requireNonNull(router.engine.jobControl().runners().threadOf(1));
    storage.committing =
        _ -> {
          if (Thread.currentThread().getName().equals("halcyon-sql-job-lease")) {
            throw new HalcyonException(new Failure.Unavailable("the router is cut off"));
          }
        };

    storage.passTime(HlcTimestamp.packMillis(1_000));
    assertThat(outcome(1)).startsWith("unknown");
    proceed.release();
    Eventually.holds("the lost run ends", () -> !lost.isAlive());

    assertThat(sql.run("table t")).isEmpty();
    assertThat(sql.run("select status from cron.job_run_details")).containsExactly("unknown");
    proceed.release();
    assertThat(nextOutcome()).isEqualTo("succeeded,INSERT 0 1");
  }

  @Test
  void aRoleGetsHalfOfTheSlots() {
    holdRuns();
    // One by one, because concurrent claims would need storage that detects conflicts.
    for (int i = 0; i < RunSlots.RUNS_PER_ROLE_MAX; i++) {
      sql.run("select cron.schedule('@daily', '')");
      started.acquireUninterruptibly();
    }
    sql.run("select cron.schedule('@daily', '') from generate_series(1, 4)");

    schedule("ann", "");
    started.acquireUninterruptibly();

    assertThat(sql.run("select username, count(*) from cron.job_run_details group by 1 order by 1"))
        .containsExactly("ann,1", "test,16");
  }

  @Test
  void historyIsBounded() {
    sql.run(
        """
        insert into cron.job_run_details (jobid)
        select 1 from generate_series(1, 1050) union all select 99 from generate_series(1, 10050)
        """);
    schedule("test", "");
    await("select count(*), max(runid) from cron.job_run_details where jobid = 1", "1000,11101");

    sql.run("select cron.unschedule(1)");

    await("select count(*), max(runid) from cron.job_run_details", "10000,11101");
  }

  @Test
  void errorsKeepNoErasedOrPinnedValues() {
    schedule("test", "select 'secret'::text::int");
    assertThat(outcome(1)).contains("secret");

    router.engine.schedules().eraseErrors();
    sql.run("create tablespace eu with (labels = 'region=eu')");
    sql.run("create table pinned (i int) tablespace eu");

    assertThat(outcome(1)).isEqualTo("failed,the error message was erased");
    assertThat(nextOutcome()).contains("22P02").doesNotContain("secret");
  }
}
