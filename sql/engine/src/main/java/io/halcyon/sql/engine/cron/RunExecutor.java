package io.halcyon.sql.engine.cron;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.storage.LeaseRenewer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the command of a claimed run in a session of its owner, and records the outcome.
/// Thread-safe.
///
/// The session commits only at timestamps within the job's lease. The next run is claimed only
/// after this one is recorded: by its owner when no commit is in doubt, or else by {@link #cleanUp}
/// once the lease has expired. So no commit of a run follows the start of the next.
record RunExecutor(CatalogCache catalogs, RunSessions sessions, CronSession.Factory bookkeeping)
    implements JobRunner<ScheduledRun> {
  private static final Logger log = LoggerFactory.getLogger(RunExecutor.class);
  private static final Duration CANCEL_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration RECORD_PAUSE = Duration.ofMillis(100);
  private static final int RECORD_ATTEMPTS_MAX = 15;

  @Override
  public void run(RunningJob<ScheduledRun> job) {
    RunOutcome outcome = execute(job);
    for (int attempt = 1; ; attempt++) {
      try {
        record(job, outcome);
        return;
      } catch (SqlError | HalcyonException e) {
        if (attempt == RECORD_ATTEMPTS_MAX) {
          throw e;
        }
        LockWaitTimeout.sleep(RECORD_PAUSE.multipliedBy(attempt));
      }
    }
  }

  @Override
  public void cleanUp(RunningJob<ScheduledRun> job) {
    Job.StoredError why = job.job().stopping();
    // The first owner calls it without `run` if the job was canceled before it started.
    boolean neverStarted =
        job.job().resumed() == 0 && why != null && why.sqlState().equals(SqlState.QUERY_CANCELED);
    record(job, neverStarted ? RunOutcome.CANCELED : RunOutcome.LOST);
  }

  private RunOutcome execute(RunningJob<ScheduledRun> job) {
    ScheduledRun run = job.specification();
    AtomicBoolean signalled = new AtomicBoolean();
    RunSessions.Session session;
    try {
      session = connect(run, () -> signalled.set(true));
    } catch (SqlError e) {
      return RunOutcome.failed(e);
    } catch (HalcyonException e) {
      return RunOutcome.failed(JobErrors.of(e));
    }
    BooleanSupplier stopped = () -> signalled.get() || job.mustStop();
    try (session;
        LeaseRenewer watcher = new LeaseRenewer()) {
      SqlSession sql = session.sql();
      requireBound(run.databaseId() == sql.identity().databaseId(), "database", run.database());
      sql.engine().fenceCommits(() -> commitDeadline(job, stopped));
      watcher.start(
          "sql-cron-cancel",
          CANCEL_POLL_INTERVAL,
          _ -> {
            if (stopped.getAsBoolean()) {
              sql.cancel();
            }
            return true;
          });
      return query(session, run.command());
    } catch (SqlError e) {
      return outcomeOf(e, job);
    }
  }

  /// A role or database that has taken the name of the bound one does not inherit its jobs.
  private RunSessions.Session connect(ScheduledRun run, Runnable onCancel) {
    CatalogSnapshot catalog = catalogs.current().whole();
    RoleDescriptor role = catalog.role(run.user());
    boolean trusted = run.role() == RoleDescriptor.FIRST.id() && sessions.trustsUserNames();
    requireBound(role == null ? trusted : role.id() == run.role(), "role", run.user());
    DatabaseDescriptor database = catalog.database(run.database());
    requireBound(database != null && database.id() == run.databaseId(), "database", run.database());
    if (role != null && !role.is(RoleDescriptor.Attribute.LOGIN)) {
      throw new SqlError(
          SqlState.INVALID_AUTHORIZATION,
          "role \"%s\" is not permitted to log in".formatted(run.user()));
    }
    return sessions.open(run.user(), role != null, run.database(), run.processId(), onCancel);
  }

  private static void requireBound(boolean same, String kind, String name) {
    if (!same) {
      throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "the job's %s \"%s\" no longer exists under that name".formatted(kind, name))
          .withDetail("Name a %s with cron.alter_job, or unschedule the job.".formatted(kind));
    }
  }

  private static long commitDeadline(RunningJob<ScheduledRun> job, BooleanSupplier stopped) {
    if (stopped.getAsBoolean()) {
      throw new SqlError(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    }
    return job.leasedUntil();
  }

  private static RunOutcome query(RunSessions.Session session, String command) {
    ResultClient client = new ResultClient(_ -> {});
    session.query(command, client);
    if (session.sql().state() != SessionState.IDLE) {
      return RunOutcome.failed(
          new SqlError(
              SqlState.ACTIVE_SQL_TRANSACTION,
              "the command left a transaction open, which was rolled back"));
    }
    return RunOutcome.succeeded(client.summary());
  }

  private RunOutcome outcomeOf(SqlError error, RunningJob<ScheduledRun> job) {
    if (error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)) {
      // The commit may still arrive until the lease expires, so leave the run to its cleanup.
      throw new JobLease.Lost();
    }
    if (error.sqlState().equals(SqlState.QUERY_CANCELED) && job.mustStop()) {
      return job.job().stopping() != null
          ? RunOutcome.CANCELED
          : RunOutcome.failed(new SqlError(SqlState.ADMIN_SHUTDOWN, "the router is shutting down"));
    }
    return hasPinnedTable(job.specification().databaseId())
        ? RunOutcome.failedWithoutText(error)
        : RunOutcome.failed(error);
  }

  private boolean hasPinnedTable(int database) {
    Tablespaces tablespaces = catalogs.current().in(database).tablespaces();
    return tablespaces.all().stream()
        .anyMatch(each -> !tablespaces.tablesIn(each.group()).isEmpty());
  }

  /// Stores the outcome and ends the job in one transaction. Does nothing if the extension has been
  /// dropped.
  private void record(RunningJob<ScheduledRun> job, RunOutcome outcome) {
    ScheduledRun run = job.specification();
    CatalogSnapshot catalog = catalogs.current().whole();
    if (!(catalog.find(run.schema()) instanceof SchemaDescriptor schema)) {
      return;
    }
    try (CronSession session =
        bookkeeping.open(new CronObjects(catalog.in(schema.database()), schema))) {
      CronTables tables = new CronTables(session);
      session.begin();
      long runs = tables.end(run.jobId(), job.id(), run.runId(), outcome);
      session.commit(storage -> {
        JobStore.end(storage, job.lease().readOwnedJob(storage), JobProgress.NONE, null);
        JobStore.removeRunWithEnd(storage, job.id());
      });
      if (!outcome.sqlState().isEmpty()) {
        // Do not log the message, which may quote rows.
        log.atInfo()
            .addKeyValue("schedule", run.jobId())
            .addKeyValue("run", run.runId())
            .addKeyValue("sqlstate", outcome.sqlState())
            .log("scheduled run did not succeed");
      }
      if (runs % CronTables.TRIM_PERIOD == 1) {
        tables.trimHistory(run.jobId());
      }
    }
  }
}
