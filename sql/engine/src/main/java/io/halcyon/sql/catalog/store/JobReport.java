package io.halcyon.sql.catalog.store;

import org.jspecify.annotations.Nullable;

/// A job as it is reported to users.
///
/// @param run the job's progress; null after it has ended
public record JobReport(Job job, @Nullable JobRun run) {
  /// Returns the last progress of a job with a task.
  public JobProgress progress() {
    Job.End end = job.end();
    JobProgress last = end == null ? null : end.progress();
    if (last != null) {
      return last;
    }
    return run == null ? JobProgress.NONE : run.progressOrNone();
  }
}
