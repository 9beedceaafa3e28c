package io.halcyon.sql.engine.cron;

import io.halcyon.sql.catalog.store.JobKind;
import java.time.Duration;

/// The specification of the job that performs one run of a schedule.
///
/// @param schema the id of the schema `cron` that has the schedule
/// @param jobId the schedule's id in `cron.job`
/// @param role the id that `user` had when the schedule was bound
/// @param databaseId likewise for `database`, in which the command runs
public record ScheduledRun(
    int schema,
    long jobId,
    long runId,
    int processId,
    String user,
    int role,
    String database,
    int databaseId,
    String command) {
  /// A run's history is in `cron.job_run_details`, so its job is not retained.
  static final JobKind<ScheduledRun> KIND =
      new JobKind<>("schedule", ScheduledRun.class, JobKind.Lifetime.NEVER_ADOPTED, Duration.ZERO);
}
