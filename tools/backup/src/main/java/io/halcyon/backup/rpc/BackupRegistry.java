package io.halcyon.backup.rpc;

import io.halcyon.proto.v1.RecordBackupRequest;

/// The backup metadata that a cluster stores.
///
/// Every method blocks and may throw {@link io.halcyon.core.failure.HalcyonException}. Thread-safe.
public interface BackupRegistry {
  /// Returns the name of a schedule's protection.
  static String protectionOf(String schedule) {
    return "backup " + schedule;
  }

  /// Protects the MVCC history since a timestamp from garbage collection, replacing the schedule's
  /// previous protected timestamp.
  void protect(String schedule, long timestamp);

  /// Records the oldest and newest backup timestamps in a location.
  void record(RecordBackupRequest backup);

  /// Returns whether a whole backup of another cluster has been restored into this one.
  boolean wasRestored();
}
