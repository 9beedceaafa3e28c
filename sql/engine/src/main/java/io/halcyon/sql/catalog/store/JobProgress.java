package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// The progress of a job that has a {@link JobTask}. It outlasts the job's end. Immutable.
///
/// @param fraction from 0 to 1; null if it is unknown or the job has no end
/// @param highWater the HLC timestamp up to which the job's work is complete; 0 if there is none
/// @param checkpoint JSON of a record of the runner's: where to resume, or the result
@JsonInclude(JsonInclude.Include.NON_NULL)
public record JobProgress(
    long rows, long bytes, @Nullable Double fraction, long highWater, @Nullable String checkpoint) {
  public static final JobProgress NONE = new JobProgress(0, 0, null, 0, null);

  public JobProgress withCounts(long newRows, long newBytes) {
    return new JobProgress(newRows, newBytes, fraction, highWater, checkpoint);
  }

  public JobProgress withFraction(@Nullable Double done) {
    return new JobProgress(rows, bytes, done, highWater, checkpoint);
  }

  public JobProgress withHighWater(long timestamp) {
    return new JobProgress(rows, bytes, fraction, timestamp, checkpoint);
  }

  public JobProgress withCheckpoint(Object value) {
    return new JobProgress(rows, bytes, fraction, highWater, JobTask.json(value));
  }

  /// Returns the checkpoint; null if there is none.
  public <C> @Nullable C checkpointAs(Class<C> type) {
    return checkpoint == null ? null : JobTask.parse(checkpoint, type);
  }
}
