package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lists, pauses, resumes and cancels jobs. It changes only their records, which the process that
/// runs a job polls. Thread-safe.
public final class JobControl {
  private final Storage storage;

  public JobControl(Storage storage) {
    this.storage = storage;
  }

  /// Cancels a job on behalf of the session that waits for it.
  void cancelForSubmitter(int id) {
    storage.update(transaction ->
        cancel(transaction, required(transaction, id), "canceling statement due to user request"));
  }

  /// Returns how a job has ended; null if it has not.
  Job.@Nullable End endOf(int id) {
    return storage.readSnapshot(transaction -> required(transaction, id)).end();
  }

  /// Runs `PAUSE JOB`, `RESUME JOB` or `CANCEL JOB`. It takes effect immediately, independently of
  /// the session's transaction.
  ///
  /// @throws SqlError 42704 if no such job is visible to the user, 55000 if the job has ended
  public void control(MaintenanceStatement.ControlJob control, PrivilegeChecker user, String name) {
    storage.update(transaction -> {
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
                SqlState.WRONG_OBJECT_TYPE, "job %d belongs to a subscription".formatted(job.id()))
            .withHint("Use ALTER SUBSCRIPTION ... DISABLE or ENABLE.");
      }
      switch (control.command()) {
        case PAUSE -> JobStore.put(transaction, job.withState(Job.State.PAUSED));
        case RESUME -> JobStore.put(transaction, job.withState(Job.State.RUNNING));
        case CANCEL ->
            cancel(transaction, job, "job %d was canceled by %s".formatted(job.id(), name));
      }
    });
  }

  /// Leaves the run record to the process that finds its lease expired, because removing it here
  /// could conflict with a renewal.
  private void cancel(ReadsAndWrites transaction, Job job, String message) {
    if (job.end() == null) {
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
    return user.isSuperuser() || job.asker().user().equals(name);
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
