package io.halcyon.sql.engine;

import io.halcyon.sql.context.SessionServices;
import java.time.Duration;

/// How many rows an {@link OnlinePass} takes at a time, and how long it rests in between. Owned by
/// one thread.
final class PassPace {
  /// Rows of each shard in a part: at first, and at most.
  private static final int PART_ROWS_FIRST = 1 << 10;

  private static final int PART_ROWS_MAX = 1 << 17;

  /// So many times larger than the last one may a part be.
  private static final int GROWTH_MAX = 8;

  /// About so long a part should take: so much is lost with a crash.
  private static final Duration PART_TIME = Duration.ofSeconds(4);

  /// Under a limit a part has the rows of so many seconds: it is done at full speed, and others
  /// feel that for as long as it takes.
  private static final double LIMITED_PART_SECONDS = 0.5;

  private final int rowsPerSecond;
  private int partRows;

  /// @param rowsPerSecond 0 for no limit
  PassPace(int rowsPerSecond) {
    this.rowsPerSecond = rowsPerSecond;
    // How many shards there are shows in the first part.
    this.partRows =
        rowsPerSecond == 0 ? PART_ROWS_FIRST : Math.clamp(rowsPerSecond / 64, 1, PART_ROWS_FIRST);
  }

  /// Returns the pace that a session's `job_rows_per_second` asks for.
  static PassPace of(SessionServices session) {
    String limit = session.setting("job_rows_per_second");
    return new PassPace(limit == null ? 0 : Integer.parseInt(limit));
  }

  /// Returns how many rows of each shard the next part is to have.
  int partRows() {
    return partRows;
  }

  /// Takes note of a part, and returns how long to rest before the next.
  ///
  /// @param rows of all shards
  Duration done(long rows, Duration took) {
    double larger = Math.min((double) PART_TIME.toNanos() / (took.toNanos() + 1), GROWTH_MAX);
    Duration rest = Duration.ZERO;
    if (rowsPerSecond > 0) {
      larger = Math.min(larger, rowsPerSecond * LIMITED_PART_SECONDS / Math.max(1, rows));
      rest = Duration.ofSeconds(rows).dividedBy(rowsPerSecond).minus(took);
    }
    partRows = Math.clamp((long) (partRows * larger), 1, PART_ROWS_MAX);
    return rest.isNegative() ? Duration.ZERO : rest;
  }
}
