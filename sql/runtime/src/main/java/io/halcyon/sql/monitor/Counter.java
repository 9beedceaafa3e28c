package io.halcyon.sql.monitor;

/// The cumulative statistics counters. Routers exchange values in this order, so new constants must
/// be appended.
public enum Counter {
  /// Scans of an index, or sequential scans of a table.
  SCANS,
  ROWS_READ,
  /// Table rows read through an index.
  ROWS_FETCHED,
  /// Rows that a statement returned or changed, or that matched a predicate.
  ROWS,
  INSERTED,
  UPDATED,
  DELETED,
  /// When the counts were known to be zero: at the object's creation, or at a reset.
  ZEROED_MILLIS,
  ANALYZES,
  ANALYZED_MILLIS,
  AUTO_ANALYZES,
  AUTO_ANALYZED_MILLIS,
  CALLS,
  NANOS,
  NANOS_MIN,
  NANOS_MAX,
  /// The sum of the squared durations, as the bits of a `double`.
  NANOS_SQUARED,
  RETRIES,
  SHARDS,
  SHARD_REQUESTS,
  COMMITS,
  ROLLBACKS,
  DEADLOCKS,
  SESSIONS,
  ACTIVE_MICROS,
  IDLE_MICROS,
  IDLE_IN_TRANSACTION_MICROS,
  REPLAYS,
  /// Replays that gave another result than the client had received.
  REPLAYS_DIVERGED,
  /// Serialization failures of transactions that could not be replayed.
  REPLAYS_REFUSED;

  /// @param known the current value; 0 if nothing was counted yet
  long combine(long known, long value) {
    return switch (this) {
      case ZEROED_MILLIS, ANALYZED_MILLIS, AUTO_ANALYZED_MILLIS, NANOS_MAX ->
          Math.max(known, value);
      case NANOS_MIN -> known == 0 ? value : Math.min(known, value);
      case NANOS_SQUARED ->
          Double.doubleToRawLongBits(
              Double.longBitsToDouble(known) + Double.longBitsToDouble(value));
      default -> known + value;
    };
  }
}
