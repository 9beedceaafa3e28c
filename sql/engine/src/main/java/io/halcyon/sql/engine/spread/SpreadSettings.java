package io.halcyon.sql.engine.spread;

import java.time.Duration;

/// When and how tables spread by themselves.
///
/// @param tableBytes the size, with indexes, from which a table spreads
/// @param groupBytes the size of a colocation group from which its largest table spreads
/// @param keyRate the single-key requests per second from which a group on a saturated machine is
///   hot
/// @param interval the time between two checks; zero if tables do not spread by themselves
/// @param pauseMax the longest time for which a brief attempt to commit makes transactions wait
public record SpreadSettings(
    long tableBytes, long groupBytes, int keyRate, Duration interval, Duration pauseMax) {
  public static final SpreadSettings DEFAULT =
      new SpreadSettings(
          256L << 20, 2L << 30, 2_000, Duration.ofSeconds(15), Duration.ofSeconds(1));

  private static final int RETRY_INTERVALS = 20;

  /// By default an hour, which is as long as a transaction may hold a lock.
  private static final int FORCE_INTERVALS = 240;

  /// Returns the size at which a bulk load continues in spread storage.
  public long loadBytesMax() {
    return interval.isZero() ? Long.MAX_VALUE : tableBytes;
  }

  /// Returns the time between the first two attempts to commit a move.
  public Duration backoff() {
    return interval.isPositive() && interval.toSeconds() < 1 ? interval : Duration.ofSeconds(1);
  }

  /// Returns how long a move yields to transactions that stay open. A router that starts no moves
  /// may still take one over.
  public Duration forceAfter() {
    return (interval.isZero() ? DEFAULT.interval : interval).multipliedBy(FORCE_INTERVALS);
  }

  /// Returns how long a table stays colocated after its move has failed or was cancelled.
  Duration retryAfter() {
    return interval.multipliedBy(RETRY_INTERVALS);
  }

  /// Returns the size below which a hot table has too few keys to gain from more shards.
  long hotTableBytesMin() {
    return tableBytes / 256;
  }
}
