package io.halcyon.backup.rpc;

/// What a cluster keeps for its backups, from cluster version 15.
///
/// Every method blocks and may throw {@link io.halcyon.core.failure.HalcyonException}. Thread-safe.
public interface BackupRegistry {
  /// Protects the history since a timestamp from garbage collection, in place of what the schedule
  /// protected before.
  void protect(String schedule, long timestamp);

  /// Records the timestamps of the oldest and the newest state that a place holds.
  void record(String place, long oldest, long newest, boolean continuous);
}
