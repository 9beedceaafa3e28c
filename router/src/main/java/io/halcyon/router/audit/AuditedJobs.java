package io.halcyon.router.audit;

import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;

/// Records the runs of jobs, in the name of the role that submitted them.
public final class AuditedJobs {
  private AuditedJobs() {}

  /// Records an attempt of a job. Blocks.
  ///
  /// @throws SqlError a transient one if the record cannot be written, so the job tries again
  public static AuditAttempt attempt(AuditTrail trail, RunningJob<?> job, AuditEvent event) {
    Job.Submitter submitter = job.job().asker();
    var actor =
        new Actor(
            submitter.user(),
            submitter.authenticated(),
            "",
            Protocol.JOB,
            "job-" + job.id(),
            submitter.database());
    try {
      return trail.attempt(actor, event.with("job", Integer.toString(job.id())));
    } catch (SqlError notWritten) {
      throw JobErrors.transientError(notWritten.message());
    }
  }
}
