package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobKind.Lifetime;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.job.JobRequest;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Jobs of registered kinds, and the statements that start them. Each engine stands for a router.
class JobKindsTest {
  private static final JobKind<Spec> KIND = new JobKind<>("count", Spec.class, Lifetime.FINITE);

  private final InMemoryStorage storage = new InMemoryStorage();
  private final List<DistributedSqlEngine> routers = new ArrayList<>();
  private final List<JobRequest> requests = new CopyOnWriteArrayList<>();
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicInteger cleanups = new AtomicInteger();
  private volatile Consumer<RunningJob<Spec>> work = JobKindsTest::runUntilStopped;
  private volatile boolean cleanupFails;
  private DistributedSqlEngine router = router(null);

  private volatile Supplier<@Nullable String> sharedObstacle = () -> null;

  record Spec(int rows) {}

  private static void runUntilStopped(RunningJob<Spec> job) {
    while (true) {
      job.requireRunning();
      job.sleep(Duration.ofMillis(5));
    }
  }

  private DistributedSqlEngine router(@Nullable String obstacle) {
    DistributedSqlEngine engine = new EngineRunner(storage).engine;
    var runners = engine.jobControl().runners();
    runners.register(
        KIND,
        new JobRunner<Spec>() {
          @Override
          public void run(RunningJob<Spec> job) {
            job.requireRunning();
            runs.incrementAndGet();
            work.accept(job);
          }

          @Override
          public @Nullable String obstacle(Spec spec) {
            return obstacle != null ? obstacle : sharedObstacle.get();
          }

          @Override
          public void cleanUp(RunningJob<Spec> job) {
            cleanups.incrementAndGet();
            if (cleanupFails) {
              throw new SqlError("58030", "the disk is gone");
            }
          }
        });
    runners.listDestinations(List.of(new JobListing.Destination("files", "directory", false)));
    for (StartJob.Action action : StartJob.Action.values()) {
      runners.register(
          action,
          request -> {
            requests.add(request);
            return engine
                .jobControl()
                .submit(
                    request.statement(),
                    request.submitter(),
                    KIND.task(new Spec(7), "files", request.role()));
          });
    }
    routers.add(engine);
    return engine;
  }

  @AfterEach
  void close() {
    routers.forEach(each -> each.jobs().close());
  }

  private SessionRunner as(String user) {
    return new SessionRunner(storage, router, user);
  }

  private SessionRunner sql() {
    return as("halcyon");
  }

  private int submit(Lifetime lifetime) {
    Job.Submitter submitter = Job.Submitter.ofRole("halcyon", DatabaseDescriptor.FIRST, 0);
    return router
        .jobControl()
        .submit("COUNT", submitter, KIND.with(lifetime).task(new Spec(7), "files", 0));
  }

  private void await(String columns, String expected) {
    Eventually.isEqualTo(
        columns, () -> sql().run("select " + columns + " from halcyon_jobs"), List.of(expected));
  }

  private void awaitRuns(int count) {
    Eventually.isEqualTo("runs", runs::get, count);
  }

  private void replaceRouter() {
    router.jobs().close();
    storage.passTime(HlcTimestamp.packMillis(60_000));
    router = router(null);
    router.jobs().adoptOrphans();
  }

  private void finishAtOnce() {
    work = job -> job.saveProgress(JobProgress.NONE.withCounts(job.specification().rows(), 70));
  }

  @Test
  void theNextOwnerContinuesFromTheCheckpoint() {
    work =
        job -> {
          Spec reached = job.progress().checkpointAs(Spec.class);
          if (reached == null) {
            job.saveProgress(
                JobProgress.NONE.withCounts(3, 30).withFraction(0.5).withCheckpoint(new Spec(3)));
            runUntilStopped(job);
          } else {
            job.saveProgress(
                job.progress().withCounts(reached.rows() + job.specification().rows(), 100));
          }
        };
    int id = submit(Lifetime.FINITE);
    await("kind, status, rows_done, fraction_completed", "count,running,3,0.5");

    replaceRouter();

    assertThat(router.jobControl().await(id, () -> false).rows()).isEqualTo(10);
    await("status, rows_done, bytes_done, resumed", "succeeded,10,100,1");
    assertThat(cleanups).hasValue(0);
  }

  @Test
  void aPausedJobStaysPausedAcrossTakeovers() {
    int id = submit(Lifetime.FINITE);
    awaitRuns(1);
    sql().run("pause job " + id);
    replaceRouter();
    await("status, resumed", "paused,1");
    finishAtOnce();

    sql().run("resume job " + id);

    await("status", "succeeded");
    assertThat(runs).hasValue(2);
  }

  @Test
  void aCanceledJobEndsOnlyWhenSomeRouterHasCleanedUp() {
    cleanupFails = true;
    int id = submit(Lifetime.FINITE);
    awaitRuns(1);
    sql().run("cancel job " + id);
    await("status, error", "canceling,job 1 was canceled by halcyon; last error: the disk is gone");
    assertThat(sql().sqlState("resume job " + id)).isEqualTo("55000");

    router.jobs().close();
    cleanupFails = false;
    replaceRouter();

    await("status, error_code", "canceled,57014");
    assertThat(runs).hasValue(1);
  }

  @Test
  void aTransientErrorIsRetriedAndAnotherFailsTheJobAfterItsCleanup() {
    work =
        _ -> {
          throw runs.get() == 1
              ? JobErrors.transientError("later")
              : new SqlError("22023", "never");
        };
    int id = submit(Lifetime.FINITE);

    assertThatThrownBy(() -> router.jobControl().await(id, () -> false)).hasMessage("never");

    await("status, error", "failed,never");
    assertThat(List.of(runs.get(), cleanups.get())).containsExactly(2, 1);
  }

  @Test
  void onlyAFiniteJobFailsAfterTenTakeoversWithoutProgress() {
    var _ = submit(Lifetime.FINITE);
    var _ = submit(Lifetime.CONTINUOUS);
    // A process that crashes has no chance to report that it was only waiting.
    for (int i = 0; i < 12; i++) {
      router.jobs().close();
      storage.passTime(HlcTimestamp.packMillis(60_000));
      for (int id = 1; id <= 2; id++) {
        try (var _ = JobLease.takeOver(storage, Duration.ofSeconds(15), id, _ -> true)) {
          // The lease expires.
        }
      }
    }
    replaceRouter();

    await("string_agg(status, ' ' order by job_id)", "failed running");
    assertThat(cleanups).hasValue(1);
  }

  @Test
  void aJobThatIsNeverAdoptedIsOnlyCleanedUp() {
    work =
        job -> {
          while (!job.lease().isLost()) {
            LockWaitTimeout.sleep(Duration.ofMillis(5));
          }
        };
    int id = submit(Lifetime.NEVER_ADOPTED);
    awaitRuns(1);
    assertThat(sql().sqlState("pause job " + id)).isEqualTo("42809");

    storage.passTime(HlcTimestamp.packMillis(60_000));
    DistributedSqlEngine other = router(null);
    Eventually.holds(
        "the cleanup",
        () -> {
          storage.passTime(HlcTimestamp.packMillis(60_000));
          other.jobs().adoptOrphans();
          return cleanups.get() > 0;
        });
    router.jobControl().runners().onChanged(id);

    await("status, error_code", "failed,40003");
    assertThat(runs).hasValue(1);
  }

  @Test
  void aRouterWithAnObstacleLeavesTheJobToOthers() {
    finishAtOnce();
    DistributedSqlEngine able = router;
    router = router("no such directory");
    var _ = submit(Lifetime.FINITE);
    await("status, error", "running,no such directory");

    Eventually.holds(
        "the takeover",
        () -> {
          able.jobs().adoptOrphans();
          return sql().run("select status from halcyon_jobs").contains("succeeded");
        });
    assertThat(runs).hasValue(1);
  }

  @Test
  void aStatementWaitsForItsJobUnlessItIsDetached() {
    finishAtOnce();
    assertThat(
            sql().run("backup database \"A b\" to files 'x/y' with (keep = 3, every = '1h', on_)"))
        .singleElement()
        .asString()
        .startsWith("1,succeeded,7,70");
    JobRequest request = requests.getFirst();
    assertThat(List.of(request.database(), request.destination(), request.path()))
        .containsExactly("A b", "files", "x/y");
    assertThat(request.options()).isEqualTo(Map.of("keep", "3", "every", "1h", "on_", ""));

    work = JobKindsTest::runUntilStopped;
    assertThat(sql().run("restore table a, \"B\".c from files with (detached)"))
        .singleElement()
        .asString()
        .startsWith("2,running,0,0");
    assertThat(requests.getLast().tables()).containsExactly("a", "\"B\".c");
  }

  @Test
  void aJobStartsOnlyInATransactionOfItsOwn() {
    for (String sql :
        List.of(
            "begin; backup to files",
            "select 1; backup to files",
            "do $$ begin execute 'backup to files'; end $$")) {
      assertThat(sql().sqlState(sql)).as(sql).isEqualTo("25001");
    }
    SessionRunner reader = sql();
    reader.run("set default_transaction_read_only = on");
    assertThat(reader.sqlState("backup to files")).isEqualTo("25006");
    assertThat(sql().sqlState("backup to files with (keep = 1, keep = 2)")).isEqualTo("42601");
    assertThat(requests).isEmpty();
  }

  @Test
  void theBackupRoleStartsOnlyBackupsAndOnlyASuperuserGrantsIt() {
    finishAtOnce();
    sql()
        .run(
            "create user ann createrole; create user bob; create table t (); grant select on t to ann");
    assertThat(as("ann").sqlState("backup to files")).isEqualTo("42501");
    sql().run("grant pg_start_backup to ann with admin option");

    assertThat(as("ann").run("backup to files")).hasSize(1);

    assertThat(requests.getFirst().superuser()).isFalse();
    for (String refused :
        List.of(
            "restore from files",
            "backup continuously to files",
            "create feed for table t to files 't'",
            "grant pg_start_backup to bob",
            "create role eve in role pg_start_backup")) {
      assertThat(as("ann").sqlState(refused)).as(refused).isEqualTo("42501");
    }
  }

  @Test
  void aFeedNeedsAGrantOnItsDestination() {
    finishAtOnce();
    sql()
        .run(
            "create user ann; create role team role ann; create table t (); create table destination ()");
    String feed = "create feed for table t to files 't'";
    assertThat(as("ann").sqlState("grant usage on destination files to ann")).isEqualTo("42501");
    assertThat(sql().sqlState("grant usage on destination other to ann")).isEqualTo("42704");
    assertThat(sql().sqlState("grant select on destination files to ann")).isEqualTo("0LP01");
    sql().run("grant select on destination to ann; grant usage on destination files to team");

    assertThat(as("ann").run(feed)).hasSize(1);

    assertThat(sql().run("table halcyon_destination_privileges")).containsExactly("team,files");
    assertThat(as("ann").run("table halcyon_destinations")).containsExactly("files,directory,f");
    String label = "GRANT USAGE ON DESTINATION files TO team";
    assertThat(sql().run("select objoid::regrole, label from pg_shseclabel"))
        .containsExactly("team," + label);
    sql().run("revoke all on destination files from team");
    assertThat(as("ann").sqlState(feed)).isEqualTo("42501");
    sql().run("security label for halcyon on role team is '%s'".formatted(label));
    assertThat(sql().run("table halcyon_destination_privileges")).containsExactly("team,files");
    sql().run("grant all on destination files to team; drop owned by team");
    assertThat(as("ann").sqlState(feed)).isEqualTo("42501");
  }

  @Test
  void aSessionWhoseRoleWasDroppedIsNoTrustedClient() {
    sql().run("create user ann; create table t (); grant usage on destination files to public");
    EngineRunner ann = new EngineRunner(storage).as("ann");
    sql().run("drop role ann");
    assertThatThrownBy(() -> ann.run("create feed for keys '' to files 'x'"))
        .hasMessage("role \"ann\" does not exist");
  }

  @Test
  void aFeedNamesTheTablesThatItsSessionSees() {
    finishAtOnce();
    SessionRunner sql = sql();
    sql.run(
        "create schema s; create table s.t (); create table public.t (); create table public.u ()");
    sql.run("set search_path = s, public");
    sql.run("create feed for table t, u, public.t to files 'x'");
    assertThat(requests.getFirst().tables()).containsExactly("s.t", "u", "public.t");
  }

  @Test
  void aJobBelongsToItsRoleAndNotToTheName() {
    sql().run("create user ann in role pg_start_backup");
    as("ann").run("backup to files with (detached)");
    sql().run("drop role ann; create user ann");
    assertThat(as("ann").run("show jobs")).isEmpty();
    assertThat(as("ann").sqlState("cancel job 1")).isEqualTo("42704");
  }

  @Test
  void aSchemaChangeBelongsToItsRoleAndNotToTheName() {
    sql().run("create user ann; create table t (a text); alter table t owner to ann");
    sql().run("insert into t select 'secret' from generate_series(1, 6000)");
    assertThat(as("ann").sqlState("alter table t alter a type int using a::int"))
        .isEqualTo("22P02");

    assertThat(as("ann").run("select error_code from halcyon_jobs")).containsExactly("22P02");

    sql().run("drop table t; drop role ann; create user ann");

    assertThat(as("ann").run("show jobs")).isEmpty();
  }

  @Test
  void theStatisticsOfStatementsBelongToTheirRoleToo() {
    sql().run("create user ann");
    as("ann").run("select 1 as secret");
    String count = "select count(*) from pg_stat_statements where query like '%secret%'";
    assertThat(as("ann").run(count)).containsExactly("1");

    sql().run("drop role ann; create user ann");

    assertThat(as("ann").run(count)).containsExactly("0");
    assertThat(sql().run(count)).containsExactly("1");
  }

  @Test
  void aRunningJobReportsAnObstacleUntilItIsGone() {
    int id = submit(Lifetime.CONTINUOUS);
    awaitRuns(1);

    sharedObstacle = () -> "no such directory";
    awaitWhileSearching("running,no such directory,58030");
    assertThat(runs).hasValue(1);

    Eventually.holds(
        "the owner to leave", () -> router.jobControl().runners().threadOf(id) == null);
    sharedObstacle = () -> null;
    storage.passTime(HlcTimestamp.packMillis(60_000));
    awaitWhileSearching("running,none,none");
    awaitRuns(2);
  }

  @Test
  void aDestinationThatHangsIsReportedUntilItResponds() {
    var _ = submit(Lifetime.CONTINUOUS);
    awaitRuns(1);

    var response = new CompletableFuture<@Nullable String>();
    sharedObstacle = response::join;
    awaitWhileSearching("running,the job's destination does not respond,58030");

    response.complete(null);
    awaitWhileSearching("running,none,none");
    assertThat(runs).hasValue(1);
  }

  private void awaitWhileSearching(String expected) {
    Eventually.isEqualTo(
        "the job",
        () -> {
          router.jobControl().runners().searched();
          router.jobs().adoptOrphans();
          return sql()
              .run(
                  "select status, coalesce(error, 'none'), coalesce(error_code, 'none') from halcyon_jobs");
        },
        List.of(expected));
  }
}
