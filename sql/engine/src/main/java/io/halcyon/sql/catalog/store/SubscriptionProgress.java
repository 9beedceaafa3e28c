package io.halcyon.sql.catalog.store;

import io.halcyon.sql.value.Lsn;
import org.jspecify.annotations.Nullable;

/// How far a subscription has come. Its job stores this record with each commit. Times are in
/// microseconds since 2000-01-01 UTC, with 0 for none. Immutable.
///
/// @param revision that of the definition with which the job has last made progress
/// @param origin null before the job has first read the source
/// @param copy null unless a table is being copied
public record SubscriptionProgress(
    int revision,
    @Nullable Origin origin,
    Applied applied,
    @Nullable SubscribedTable copy,
    Errors errors) {
  public static final SubscriptionProgress NONE =
      new SubscriptionProgress(0, null, Applied.NONE, null, new Errors(null, 0, 0, 0));

  /// The cluster and the slot that the position belongs to.
  public record Origin(String systemId, int slotGeneration) {}

  /// What has been applied.
  ///
  /// @param position all source transactions whose finish LSN is lower are applied, and no others
  /// @param throughMicros the commit time of the last of them, or a later time at which the source
  ///   had no more to send
  /// @param storedMicros when the position was stored
  /// @param missingRows the updates and deletes that have found no row
  public record Applied(
      Lsn position,
      long throughMicros,
      long storedMicros,
      long transactions,
      long changes,
      long missingRows) {
    public static final Applied NONE = new Applied(Lsn.NONE, 0, 0, 0, 0, 0);

    /// Returns the position and the known times of a later step, with the counts of both.
    public Applied then(Applied step) {
      return new Applied(
          step.position,
          step.throughMicros == 0 ? throughMicros : step.throughMicros,
          step.storedMicros,
          transactions + step.transactions,
          changes + step.changes,
          missingRows + step.missingRows);
    }
  }

  /// The errors of the job.
  ///
  /// @param current the error that the job has not got past; null if there is none
  /// @param resetMicros when the counts were last reset
  public record Errors(
      @Nullable Problem current, long applyCount, long copyCount, long resetMicros) {}

  /// An error of the job.
  ///
  /// @param revision that of the definition with which it occurred
  /// @param temporary whether it is likely to pass without a user's action
  /// @param text may quote a row, as may `key`
  /// @param table the local table's qualified name
  /// @param finishLsn that of the source transaction; `NONE` if the error concerns none
  public record Problem(
      int revision,
      boolean temporary,
      String sqlState,
      String text,
      @Nullable String table,
      @Nullable String key,
      Lsn finishLsn,
      long micros) {
    /// Returns the error without anything that may quote a row.
    public Problem withoutValues() {
      return new Problem(
          revision, temporary, sqlState, "error " + sqlState, table, null, finishLsn, micros);
    }
  }

  /// Returns whether the position is above an LSN.
  public boolean hasPassed(Lsn lsn) {
    return applied.position().compareTo(lsn) > 0;
  }

  /// Returns the progress after a step of the stream, which ends an error that it gets past.
  public SubscriptionProgress advanced(int newRevision, Origin from, Applied step) {
    var next = new SubscriptionProgress(newRevision, from, applied.then(step), null, errors);
    Problem problem = errors.current();
    return problem != null && !problem.finishLsn().isNone() && !next.hasPassed(problem.finishLsn())
        ? next
        : next.withProblem(null);
  }

  /// @param table null between two tables
  public SubscriptionProgress copying(int newRevision, @Nullable SubscribedTable table) {
    var next = new SubscriptionProgress(newRevision, origin, applied, table, errors);
    Problem problem = errors.current();
    // Another error may recur later in the same table.
    return table == null || (problem != null && problem.temporary())
        ? next.withProblem(null)
        : next;
  }

  public SubscriptionProgress failed(Problem problem, boolean inCopy) {
    return new SubscriptionProgress(
        revision,
        origin,
        applied,
        null,
        new Errors(
            problem,
            errors.applyCount() + (inCopy ? 0 : 1),
            errors.copyCount() + (inCopy ? 1 : 0),
            errors.resetMicros()));
  }

  public SubscriptionProgress withProblem(@Nullable Problem problem) {
    return with(new Errors(problem, errors.applyCount(), errors.copyCount(), errors.resetMicros()));
  }

  public SubscriptionProgress with(Errors newErrors) {
    return new SubscriptionProgress(revision, origin, applied, copy, newErrors);
  }
}
