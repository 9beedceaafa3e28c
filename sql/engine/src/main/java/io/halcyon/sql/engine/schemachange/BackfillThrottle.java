package io.halcyon.sql.engine.schemachange;

import io.halcyon.sql.context.SessionServices;
import java.time.Duration;

/// Throttles an {@link OnlineBackfill}: chooses the size of each chunk and the pause after it.
/// Owned by one thread.
final class BackfillThrottle {
  /// The initial and maximum number of rows per shard in a chunk.
  private static final int CHUNK_ROWS_FIRST = 1 << 10;

  private static final int CHUNK_ROWS_MAX = 1 << 17;

  /// The maximum growth factor from one chunk to the next.
  private static final int GROWTH_MAX = 8;

  /// The target duration of a chunk, which is also the work that a crash loses.
  private static final Duration CHUNK_TIME = Duration.ofSeconds(4);

  /// Under a rate limit, a chunk has this many seconds' worth of rows. It runs at full speed and
  /// slows other work meanwhile, so it must be short.
  private static final double LIMITED_CHUNK_SECONDS = 0.5;

  private final int rowsPerSecond;
  private int chunkRows;

  /// @param rowsPerSecond 0 for no limit
  BackfillThrottle(int rowsPerSecond) {
    this.rowsPerSecond = rowsPerSecond;
    // The number of shards is unknown until the first chunk, so start small.
    this.chunkRows =
        rowsPerSecond == 0 ? CHUNK_ROWS_FIRST : Math.clamp(rowsPerSecond / 64, 1, CHUNK_ROWS_FIRST);
  }

  /// Returns a throttle for a session's `job_rows_per_second`.
  static BackfillThrottle of(SessionServices session) {
    String limit = session.setting("job_rows_per_second");
    return new BackfillThrottle(limit == null ? 0 : Integer.parseInt(limit));
  }

  /// Returns the number of rows per shard for the next chunk.
  int chunkRows() {
    return chunkRows;
  }

  /// Records a finished chunk, and returns how long to pause before the next.
  ///
  /// @param rows the chunk's rows on all shards
  Duration recordChunk(long rows, Duration took) {
    double larger = Math.min((double) CHUNK_TIME.toNanos() / (took.toNanos() + 1), GROWTH_MAX);
    Duration pause = Duration.ZERO;
    if (rowsPerSecond > 0) {
      larger = Math.min(larger, rowsPerSecond * LIMITED_CHUNK_SECONDS / Math.max(1, rows));
      pause = Duration.ofSeconds(rows).dividedBy(rowsPerSecond).minus(took);
    }
    chunkRows = Math.clamp((long) (chunkRows * larger), 1, CHUNK_ROWS_MAX);
    return pause.isNegative() ? Duration.ZERO : pause;
  }
}
