package io.halcyon.backup.rpc;

/// The backup metadata that a cluster stores.
///
/// Every method blocks and may throw {@link io.halcyon.core.failure.HalcyonException}. Thread-safe.
public interface BackupRegistry {
  /// Protects the MVCC history since a timestamp from garbage collection, replacing the schedule's
  /// previous protected timestamp.
  void protect(String schedule, long timestamp);

  /// Records the oldest and newest backup timestamps in a location.
  void record(String place, long oldest, long newest, boolean continuous);
}
