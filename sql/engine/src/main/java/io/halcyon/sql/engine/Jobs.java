package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.RowWork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs schema change jobs: DDL that processes many rows and outlasts transactions, sessions and
/// processes (docs/adr/0050). The submitting session runs its job for as long as it can, and waits
/// for the end even if another process takes over. Every process periodically looks for jobs with
/// expired leases.
///
/// Thread-safe.
public final class Jobs implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Jobs.class);

  /// The interval at which a session polls its job, and the limit on consecutive failed polls.
  private static final Duration LOOK = Duration.ofMillis(250);

  private static final int FAILED_LOOKS_MAX = 5;

  /// How many times per lease duration each process looks for orphaned jobs.
  private static final int SEARCHES = 3;

  private final StoredEngine engine;
  private final CountDownLatch closed = new CountDownLatch(1);

  Jobs(StoredEngine engine) {
    this.engine = engine;
  }

  /// Starts the thread that resumes orphaned jobs and runs background maintenance. Never blocks.
  public void start() {
    Thread.ofVirtual().name("halcyon-sql-jobs").start(this::search);
  }

  private void search() {
    try {
      while (!closed.await(length().toMillis() / SEARCHES, TimeUnit.MILLISECONDS)) {
        try {
          adoptOrphans();
          engine.upkeep().removeUnusedIfIdle();
        } catch (HalcyonException | SqlError e) {
          log.atDebug()
              .addKeyValue("problem", e.getMessage())
              .log("jobs and unused keys could not be looked for");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void adoptOrphans() {
    if (!storage().mayHave(JobStore.runsPrefix())) {
      return;
    }
    for (int id : storage().look(JobStore::runs).keySet()) {
      JobLease lease = JobLease.takeOver(storage(), length(), id);
      if (lease != null) {
        carryOnInBackground(lease);
      }
    }
  }

  /// Runs a statement as a job, and returns when the job has succeeded.
  ///
  /// @param work the backfill plan that the statement has just produced
  /// @param cancelled whether to cancel the job
  /// @throws SqlError if the job has not succeeded; 57P01 or 40003 if it still may
  void run(Statement statement, RowWork work, Job.Asker asker, BooleanSupplier cancelled) {
    run(Printer.print(statement), work.after(), work.tables(), asker, cancelled);
  }

  /// @param subject the object that the statement changes
  /// @param read the ids of the subject and of all tables whose rows the job depends on
  void run(
      String statement,
      Descriptor subject,
      Set<Integer> read,
      Job.Asker asker,
      BooleanSupplier cancelled) {
    JobLease lease = JobLease.ofNew(storage(), length(), statement, subject, read, asker);
    int id = lease.job().id();
    carryOnInSession(lease, cancelled);
    for (int failed = 0; ; Patience.pause(LOOK)) {
      if (isClosed()) {
        throw goesOn(id, SqlState.ADMIN_SHUTDOWN, "the router is shutting down");
      }
      try {
        if (hasSucceeded(id, cancelled)) {
          return;
        }
        failed = 0;
      } catch (HalcyonException e) {
        boolean lost = Failed.of(e).sqlState().equals(SqlState.SERIALIZATION_FAILURE);
        if (!lost && ++failed == FAILED_LOOKS_MAX) {
          throw goesOn(id, SqlState.STATEMENT_COMPLETION_UNKNOWN, e.failure().message());
        }
      }
    }
  }

  /// Stores a job that no session waits for, and runs it on a new thread.
  ///
  /// @param work identifies the job's tables
  void startInBackground(String statement, RowWork work, Job.Asker asker) {
    carryOnInBackground(
        JobLease.ofNew(storage(), length(), statement, work.after(), work.tables(), asker));
  }

  private void carryOnInBackground(JobLease lease) {
    Thread.ofVirtual()
        .name("halcyon-sql-job-" + lease.job().id())
        .start(() -> carryOn(lease, () -> false));
  }

  private static SqlError goesOn(int id, String state, String why) {
    return new SqlError(state, "job %d continues in the background: %s".formatted(id, why))
        .withHint("SHOW JOBS shows its progress; CANCEL JOB %d cancels it.".formatted(id));
  }

  /// Polls a job, and takes it over if its lease has expired. Returns whether it has succeeded.
  ///
  /// @throws SqlError the job's error, if it has failed
  private boolean hasSucceeded(int id, BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      storage()
          .change(transaction ->
              cancel(
                  transaction,
                  required(transaction, id),
                  "canceling statement due to user request"));
    }
    Job.End end = storage().look(transaction -> required(transaction, id)).end();
    if (end == null) {
      JobLease lease = JobLease.takeOver(storage(), length(), id);
      if (lease != null) {
        carryOnInSession(lease, cancelled);
      }
      return false;
    }
    Job.Problem problem = end.problem();
    if (problem != null) {
      throw problem.error();
    }
    return true;
  }

  private void carryOnInSession(JobLease lease, BooleanSupplier cancelled) {
    SqlError unstored = carryOn(lease, cancelled);
    if (unstored != null) {
      throw unstored;
    }
  }

  /// Returns the error without its text if the text may quote pinned rows, because job records are
  /// not pinned.
  private Optional<SqlError> redacted(Job job, SqlError problem) {
    Job.Reach reach = job.reach();
    return reach == null || engine.catalog().tablespaces().groupsBehind(reach.read()).isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SqlError(
                problem.sqlState(),
                "error %s; its text is not stored because the job reads a pinned table"
                    .formatted(problem.sqlState())));
  }

  /// Runs a job until it ends or must be taken over.
  ///
  /// @return the error that ended the job, if it was stored without its text
  private @Nullable SqlError carryOn(JobLease lease, BooleanSupplier cancelled) {
    Job job = lease.job();
    log.atInfo()
        .addKeyValue("job", job.id())
        .addKeyValue("table", job.table())
        .addKeyValue("rows", lease.run().rows())
        .log(job.resumed() == 0 ? "job begun" : "job taken over");
    try (lease) {
      SqlError problem = attempt(lease, cancelled);
      SqlError unstored = null;
      if (problem == null) {
        lease.tidy();
      } else if (isPassing(problem)) {
        String trouble = redacted(job, problem).orElse(problem).message();
        lease.renew(_ -> lease.run().troubledBy(trouble));
      } else {
        Optional<SqlError> redacted = redacted(job, problem);
        lease.fail(redacted.orElse(problem));
        unstored = redacted.isPresent() ? problem : null;
      }
      // Do not log the message, which may quote rows.
      log.atInfo()
          .addKeyValue("job", job.id())
          .addKeyValue(
              "sqlstate", problem == null ? SqlState.SUCCESSFUL_COMPLETION : problem.sqlState())
          .log(problem != null && isPassing(problem) ? "job interrupted" : "job ended");
      return unstored;
    } catch (JobLease.Lost | HalcyonException e) {
      log.atInfo()
          .addKeyValue("job", job.id())
          .addKeyValue("problem", e.getMessage())
          .log("job left to others");
      return null;
    }
  }

  /// Returns null if the job has succeeded.
  private @Nullable SqlError attempt(JobLease lease, BooleanSupplier cancelled) {
    Patience session = new Patience(engine.clock(), cancelled, 0);
    Runnable working =
        () -> {
          if (isClosed()) {
            throw new JobLease.Lost();
          }
          session.requireUncancelled();
        };
    try (JobAttempt attempt = new JobAttempt(engine, lease, working)) {
      attempt.run();
      return null;
    } catch (SqlError e) {
      return e;
    } catch (HalcyonException e) {
      boolean late =
          e.failure() instanceof Failure.TxnEnded
              || e.failure() instanceof Failure.DeadlineExceeded
              || e.failure() instanceof Failure.RetryWindowPassed
              || e.failure() instanceof Failure.ClockSkew;
      return late ? new SqlError(SqlState.CANNOT_CONNECT_NOW, e.failure().message()) : Failed.of(e);
    }
  }

  /// Returns whether an error is transient: caused by the cluster, not by the statement.
  private static boolean isPassing(SqlError problem) {
    return problem.sqlState().startsWith("40")
        || problem.sqlState().equals(SqlState.CANNOT_CONNECT_NOW)
        || problem.sqlState().equals(SqlState.INSUFFICIENT_RESOURCES);
  }

  /// Runs `PAUSE JOB`, `RESUME JOB` or `CANCEL JOB`. It takes effect immediately, independently of
  /// the session's transaction.
  ///
  /// @throws SqlError 42704 if no such job is visible to the user, 55000 if the job has ended
  void control(MaintenanceStatement.ControlJob order, Authority user, String name) {
    storage()
        .change(transaction -> {
          Job job = required(transaction, order.job());
          if (!concerns(job, user, name)) {
            throw noJob(order.job());
          }
          if (job.end() != null) {
            throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "job %d has ended already".formatted(job.id()));
          }
          switch (order.command()) {
            case PAUSE -> JobStore.put(transaction, job.in(Job.State.PAUSED));
            case RESUME -> JobStore.put(transaction, job.in(Job.State.RUNNING));
            case CANCEL ->
                cancel(transaction, job, "job %d was canceled by %s".formatted(job.id(), name));
          }
        });
  }

  /// Leaves the run record to the process that finds its lease expired, because removing it here
  /// could conflict with a renewal.
  private void cancel(StorageTransaction transaction, Job job, String message) {
    if (job.end() == null) {
      long rows =
          storage()
              .look(apart -> Optional.ofNullable(JobStore.run(apart, job.id())))
              .map(JobRun::rows)
              .orElse(0L);
      JobStore.end(transaction, job, rows, new SqlError(SqlState.QUERY_CANCELED, message));
    }
  }

  /// Returns the jobs that a user has submitted; all jobs for a superuser.
  List<JobReport> reports(Authority user, String name) {
    return storage()
        .look(transaction -> {
          Map<Integer, JobRun> runs = JobStore.runs(transaction);
          return JobStore.jobs(transaction).stream()
              .filter(job -> concerns(job, user, name))
              .map(job -> new JobReport(job, job.end() == null ? runs.get(job.id()) : null))
              .toList();
        });
  }

  private static boolean concerns(Job job, Authority user, String name) {
    return user.isSuperuser() || job.asker().user().equals(name);
  }

  private static Job required(StorageTransaction transaction, int id) {
    Job job = JobStore.job(transaction, id);
    if (job == null) {
      throw noJob(id);
    }
    return job;
  }

  private static SqlError noJob(int id) {
    return new SqlError(SqlState.UNDEFINED_OBJECT, "job %d does not exist".formatted(id))
        .withHint("SHOW JOBS lists them.");
  }

  private Storage storage() {
    return engine.storage();
  }

  private Duration length() {
    return engine.config().jobLease();
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Stops running jobs, so that other processes take them over. Never blocks.
  @Override
  public void close() {
    closed.countDown();
  }
}
