package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobRunners;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Submits, awaits, lists, pauses, resumes and cancels jobs. It changes only their records, which
/// the process that runs a job polls. Thread-safe.
public final class JobControl {
  /// The interval at which a session polls its job, and the limit on consecutive failed polls.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final int FAILED_POLLS_MAX = 5;

  /// How often a change of a job's record is tried, because it conflicts with other changes.
  private static final int ATTEMPTS_MAX = 10;

  private final Storage storage;
  private final JobRunners runners;

  public JobControl(Storage storage, JobRunners runners) {
    this.storage = storage;
    this.runners = runners;
  }

  public JobRunners runners() {
    return runners;
  }

  /// Stores a job in a transaction, and returns its id. After the commit, {@link
  /// JobRunners#start(int)} or any process's next search starts it.
  ///
  /// @param statement only shown
  /// @param task from {@link JobKind#task}
  public int submitIn(
      LockingAccess transaction, String statement, Job.Submitter submitter, JobTask task) {
    Job job = Job.ofTask(JobStore.allocateId(transaction), statement, submitter, task);
    JobStore.putUnowned(transaction, job);
    return job.id();
  }

  /// Like {@link #submitIn}, in a transaction of its own; the job then starts in this process.
  public int submit(String statement, Job.Submitter submitter, JobTask task) {
    int id = transact(transaction -> submitIn(transaction, statement, submitter, task));
    runners.start(id);
    return id;
  }

  /// Runs a transaction on the records of jobs, again after a conflict.
  public <R> R transact(Function<StorageTransaction, R> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        return storage.transact(work);
      } catch (HalcyonException e) {
        if (!isConflict(e) || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static boolean isConflict(HalcyonException e) {
    return SqlFailureTranslator.toSqlError(e).sqlState().equals(SqlState.SERIALIZATION_FAILURE);
  }

  /// Waits until a job with a task has succeeded, and returns its last progress.
  ///
  /// @param cancelled whether to cancel the job
  /// @throws SqlError if the job has not succeeded; 57P01 or 40003 if it still may
  public JobProgress await(int id, BooleanSupplier cancelled) {
    Job.End end =
        poll(
            id,
            () -> {
              if (cancelled.getAsBoolean()) {
                cancelForSubmitter(id);
              }
              Job job = storage.readSnapshot(transaction -> required(transaction, id));
              Job.StoredError stopping = job.stopping();
              if (stopping != null && isCleanupDelayed(id)) {
                throw stopping.error();
              }
              return job.end();
            });
    Job.StoredError problem = end.problem();
    if (problem != null) {
      throw problem.error();
    }
    return Objects.requireNonNullElse(end.progress(), JobProgress.NONE);
  }

  /// A session does not wait for a cleanup that may go on failing.
  private boolean isCleanupDelayed(int id) {
    JobRun run = storage.<@Nullable JobRun>readSnapshot(snapshot -> JobStore.run(snapshot, id));
    return run != null && run.trouble() != null;
  }

  /// Polls for the session that waits for a job, until there is a result.
  ///
  /// @throws SqlError 57P01 or 40003 if the session cannot go on waiting
  public <R> R poll(int id, Supplier<@Nullable R> attempt) {
    for (int failed = 0; ; pause(id)) {
      if (runners.isClosed()) {
        throw JobErrors.continuesInBackground(
            id, SqlState.ADMIN_SHUTDOWN, "the router is shutting down");
      }
      try {
        R polled = attempt.get();
        if (polled != null) {
          return polled;
        }
        failed = 0;
      } catch (HalcyonException e) {
        if (!isConflict(e) && ++failed == FAILED_POLLS_MAX) {
          throw JobErrors.continuesInBackground(
              id, SqlState.STATEMENT_COMPLETION_UNKNOWN, e.failure().message());
        }
      }
    }
  }

  private void pause(int id) {
    Thread local = runners.threadOf(id);
    if (local == null) {
      LockWaitTimeout.sleep(POLL_INTERVAL);
      return;
    }
    try {
      var _ = local.join(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw JobErrors.continuesInBackground(id, SqlState.ADMIN_SHUTDOWN, "interrupted");
    }
  }

  /// Returns a job; null if it does not exist or its retention has expired.
  public @Nullable JobReport report(int id) {
    return storage.<@Nullable JobReport>readSnapshot(snapshot -> {
      Job job = JobStore.job(snapshot, id);
      return job == null
          ? null
          : new JobReport(job, job.end() == null ? JobStore.run(snapshot, id) : null);
    });
  }

  /// Returns the jobs of a kind that have not ended, the oldest first. Costs one request if there
  /// are no jobs.
  public List<JobReport> unfinished(JobKind<?> kind) {
    return storage.mayHave(JobStore.runsPrefix())
        ? storage.readSnapshot(snapshot -> JobStore.unfinished(snapshot, kind))
        : List.of();
  }

  /// Returns the jobs of all kinds that have not ended.
  public List<Job> unfinished() {
    return storage.readSnapshot(JobStore::unfinished).stream().map(JobReport::job).toList();
  }

  /// Cancels a job on behalf of the session that waits for it.
  public void cancelForSubmitter(int id) {
    storage.update(transaction ->
        cancel(transaction, required(transaction, id), "canceling statement due to user request"));
    runners.onChanged(id);
  }

  /// Returns how a job has ended; null if it has not.
  public Job.@Nullable End endOf(int id) {
    return storage.readSnapshot(transaction -> required(transaction, id)).end();
  }

  /// Runs `PAUSE JOB`, `RESUME JOB` or `CANCEL JOB`. It takes effect immediately, independently of
  /// the session's transaction.
  ///
  /// @throws SqlError 42704 if no such job is visible to the user, 55000 if the job has ended
  public void control(MaintenanceStatement.ControlJob control, PrivilegeChecker user, String name) {
    var _ =
        transact(transaction -> {
          Job job = required(transaction, control.job());
          if (!isVisibleTo(job, user, name)) {
            throw noJob(control.job());
          }
          if (job.end() != null) {
            throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "job %d has ended already".formatted(job.id()));
          }
          if (job.subscription() != 0) {
            throw new SqlError(
                    SqlState.WRONG_OBJECT_TYPE,
                    "job %d belongs to a subscription".formatted(job.id()))
                .withHint("Use ALTER SUBSCRIPTION ... DISABLE or ENABLE.");
          }
          if (control.command() != MaintenanceStatement.ControlJob.Command.CANCEL) {
            requirePausable(job);
          }
          switch (control.command()) {
            case PAUSE -> JobStore.put(transaction, job.withState(Job.State.PAUSED));
            case RESUME -> JobStore.put(transaction, job.withState(Job.State.RUNNING));
            case CANCEL ->
                cancel(transaction, job, "job %d was canceled by %s".formatted(job.id(), name));
          }
          return job;
        });
    runners.onChanged(control.job());
  }

  private static void requirePausable(Job job) {
    JobTask task = job.task();
    if (job.stopping() != null) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "job %d is cleaning up".formatted(job.id()));
    }
    if (task != null && task.lifetime() == JobKind.Lifetime.NEVER_ADOPTED) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "a job of kind \"%s\" can only be canceled".formatted(job.kind()));
    }
  }

  /// Cancels a job that the transaction has read, unless it has ended. Leaves the run record to the
  /// process that finds its lease expired, because removing it here could conflict with a renewal.
  public void cancel(ReadsAndWrites transaction, Job job, String message) {
    if (job.end() != null || job.stopping() != null) {
      return;
    }
    if (job.task() != null) {
      JobStore.put(transaction, job.stoppingWith(new SqlError(SqlState.QUERY_CANCELED, message)));
    } else {
      JobRun run =
          storage
              .readSnapshot(snapshot -> Optional.ofNullable(JobStore.run(snapshot, job.id())))
              .orElse(JobRun.FIRST);
      JobStore.end(
          transaction,
          job,
          run.rows(),
          run.drawn(),
          new SqlError(SqlState.QUERY_CANCELED, message));
    }
  }

  /// Returns the jobs that a user has submitted; all jobs for a superuser.
  public List<JobReport> reports(PrivilegeChecker user, String name) {
    return storage.readSnapshot(transaction -> {
      Map<Integer, JobRun> runs = JobStore.runs(transaction);
      return JobStore.jobs(transaction).stream()
          .filter(job -> isVisibleTo(job, user, name))
          .map(job -> new JobReport(job, job.end() == null ? runs.get(job.id()) : null))
          .toList();
    });
  }

  private static boolean isVisibleTo(Job job, PrivilegeChecker user, String name) {
    if (user.isSuperuser()) {
      return true;
    }
    if (job.role() != 0) {
      RoleDescriptor role = user.role();
      return role != null && role.id() == job.role();
    }
    // Releases before 0.6.0 stored only the name. A table's owner can read what an error quotes.
    Job.InvolvedTables tables = job.reach();
    return tables != null && job.asker().user().equals(name) && user.owns(tables.changed());
  }

  private static Job required(StorageReads transaction, int id) {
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
}
