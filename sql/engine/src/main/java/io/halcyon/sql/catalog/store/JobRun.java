package io.halcyon.sql.catalog.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the owner of a job that has not ended writes down again and again. Immutable.
///
/// @param until its lease: it writes nothing above this timestamp, and nobody takes over below
/// @param positions those of the sequences that the statement makes, the same whenever it is run
/// @param checkpoint null before the first
/// @param setbacks how often the job was taken over since it has last come further
/// @param trouble why it was interrupted last; null if it was not, or nobody could tell
public record JobRun(
    long until,
    List<Integer> positions,
    @Nullable Checkpoint checkpoint,
    int setbacks,
    @Nullable String trouble) {

  /// Of a new job.
  public static final JobRun FIRST = new JobRun(0, List.of(), null, 0, null);

  /// From where a job can be carried on: at `draftsAt` its drafts held just what the rows before
  /// `next` came to, as those were at `rowsAt`.
  ///
  /// @param work a digest of what is done with the rows
  /// @param next the first key that is still to be read; null if none is. See {@link
  ///   CheckpointKeys}
  /// @param rows how many are done
  /// @param rowsExpected of the whole table, by its statistics; 0 if there are none
  public record Checkpoint(
      String work,
      List<Integer> drafts,
      long draftsAt,
      byte @Nullable [] next,
      long rowsAt,
      long rows,
      long rowsExpected) {}

  public JobRun {
    positions = List.copyOf(positions);
  }

  /// Returns how many rows are done.
  public long rows() {
    return checkpoint == null ? 0 : checkpoint.rows();
  }

  public JobRun leasedUntil(long timestamp) {
    return new JobRun(timestamp, positions, checkpoint, setbacks, trouble);
  }

  public JobRun reached(Checkpoint now, List<Integer> taken) {
    return now.rows() > rows()
        ? new JobRun(until, taken, now, 0, null)
        : new JobRun(until, taken, now, setbacks, trouble);
  }

  public JobRun setBack() {
    return new JobRun(until, positions, checkpoint, setbacks + 1, trouble);
  }

  public JobRun troubledBy(String problem) {
    return new JobRun(until, positions, checkpoint, setbacks, problem);
  }
}
