package io.halcyon.sql.engine.schemachange;

import io.halcyon.sql.context.SessionSettings;
import java.time.Duration;

/// Paces an {@link OnlineBackfill} or a database copy: limits the rows and the time of each run,
/// and chooses the pause after it. Immutable.
///
/// @param rowsPerSecond 0 for no limit
/// @param setbacks how often the job was taken over since it last finished a run
public record BackfillThrottle(int rowsPerSecond, int setbacks) {

  /// The longest time for reading a run's rows. That work is lost with the router, and the snapshot
  /// keeps old versions meanwhile.
  private static final Duration SORTED_RUN_TIME = Duration.ofMinutes(5);

  /// The same if rows are only validated, where a long run gains nothing.
  private static final Duration VALIDATED_RUN_TIME = Duration.ofSeconds(4);

  /// Under a rate limit, a run has the rows of a second divided by this. It proceeds at full speed
  /// and slows other work meanwhile, so it must be short.
  private static final int LIMITED_RUNS_PER_SECOND = 2;

  /// A run exceeds its rows by up to a page of each shard, so pages are small under a limit.
  private static final int LIMITED_PAGES_PER_SECOND = 64;

  /// Returns a throttle for a session's `job_rows_per_second`.
  public static BackfillThrottle of(SessionSettings settings, int setbacks) {
    String limit = settings.find("job_rows_per_second");
    return new BackfillThrottle(limit == null ? 0 : Integer.parseInt(limit), setbacks);
  }

  public boolean isLimited() {
    return rowsPerSecond > 0;
  }

  /// Returns the maximum number of rows in a shard's page.
  public int pageRows() {
    return isLimited() ? Math.max(1, rowsPerSecond / LIMITED_PAGES_PER_SECOND) : Integer.MAX_VALUE;
  }

  /// Returns whether a run has read enough. Each setback halves the time, so that a job also
  /// advances if its routers keep failing.
  ///
  /// @param sorted whether the run has entries
  public boolean endsRun(long rows, Duration took, boolean sorted) {
    Duration most = sorted ? SORTED_RUN_TIME : VALIDATED_RUN_TIME;
    return (isLimited() && rows >= rowsPerSecond / LIMITED_RUNS_PER_SECOND)
        || took.toNanos() >= most.toNanos() >> setbacks;
  }

  /// Returns how long to pause after a run.
  public Duration pauseAfter(long rows, Duration took) {
    Duration pause =
        isLimited() ? Duration.ofSeconds(rows).dividedBy(rowsPerSecond).minus(took) : Duration.ZERO;
    return pause.isNegative() ? Duration.ZERO : pause;
  }
}
