package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The lease and progress of an unfinished job, which its owner rewrites periodically. Immutable.
///
/// @param until the end of the lease. The owner writes nothing above this timestamp, and no
///   takeover happens below it
/// @param positions the storage ids of the sequences that the statement creates, which are the same
///   for every run
/// @param checkpoint null before the first checkpoint
/// @param setbacks the number of takeovers and retries since the job last made progress
/// @param trouble the reason for the last interruption; null if there was none or it is unknown
/// @param blocked whether the trouble is that its owner cannot use the destination
/// @param drawn the sequence values as of the checkpoint
/// @param progress null until a job with a task has stored one
public record JobRun(
    long until,
    List<Integer> positions,
    @Nullable Checkpoint checkpoint,
    int setbacks,
    @Nullable String trouble,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean blocked,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DrawnValue> drawn,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JobProgress progress) {

  /// The initial state of a new job.
  public static final JobRun FIRST =
      new JobRun(0, List.of(), null, 0, null, false, List.of(), null);

  /// A point from which a job can resume. At `draftsAt`, its shadow storage held exactly the
  /// entries for the rows before `next`, as those rows were at `rowsAt`.
  ///
  /// @param work a digest of the backfill plan
  /// @param next the first key that has not been read; null if none remains. See {@link
  ///   CheckpointKeys}
  /// @param rows the number of rows before `next`
  /// @param rowsExpected the table's row count according to its statistics; 0 if there are none
  /// @param rowsOfRun how many rows from `next` on the current run has read. If it is positive,
  ///   only entries of those rows at `rowsAt` were written after `draftsAt`
  public record Checkpoint(
      String work,
      List<Integer> drafts,
      long draftsAt,
      byte @Nullable [] next,
      long rowsAt,
      long rows,
      long rowsExpected,
      long rowsOfRun) {}

  public JobRun {
    positions = List.copyOf(positions);
    // The field is absent if there are none.
    drawn = drawn == null ? List.of() : List.copyOf(drawn);
  }

  /// Returns the number of rows processed.
  public long rows() {
    if (progress != null) {
      return progress.rows();
    }
    return checkpoint == null ? 0 : checkpoint.rows() + checkpoint.rowsOfRun();
  }

  /// Returns whether another process may take the job over at a timestamp.
  public boolean isExpiredAt(long timestamp) {
    return until < timestamp;
  }

  public JobRun leasedUntil(long timestamp) {
    return new JobRun(
        timestamp, positions, checkpoint, setbacks, trouble, blocked, drawn, progress);
  }

  public JobRun withCheckpoint(Checkpoint now, List<Integer> taken, List<DrawnValue> values) {
    return now.rows() > (checkpoint == null ? 0 : checkpoint.rows())
        ? new JobRun(until, taken, now, 0, null, false, values, progress)
        : new JobRun(until, taken, now, setbacks, trouble, blocked, values, progress);
  }

  public JobRun afterTakeover() {
    return new JobRun(
        until, positions, checkpoint, setbacks + 1, trouble, blocked, drawn, progress);
  }

  public JobRun withoutSetbacks() {
    return new JobRun(until, positions, checkpoint, 0, null, false, drawn, progress);
  }

  /// Returns the state in which an owner hands the job over, which is no setback.
  public JobRun released() {
    return new JobRun(0, positions, checkpoint, 0, trouble, blocked, drawn, progress);
  }

  public JobRun interruptedBy(String problem) {
    return new JobRun(until, positions, checkpoint, setbacks, problem, false, drawn, progress);
  }

  public JobRun blockedBy(String obstacle) {
    return new JobRun(until, positions, checkpoint, setbacks, obstacle, true, drawn, progress);
  }

  public JobRun unblocked() {
    return blocked
        ? new JobRun(until, positions, checkpoint, setbacks, null, false, drawn, progress)
        : this;
  }

  public JobProgress progressOrNone() {
    return progress == null ? JobProgress.NONE : progress;
  }

  public JobRun withProgress(JobProgress now) {
    return now.equals(progress)
        ? this
        : new JobRun(until, positions, checkpoint, 0, null, false, drawn, now);
  }
}
