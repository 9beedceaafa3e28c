package io.halcyon.raftstorage.ratis.rpc;

/// Implemented by a state machine that must be notified when its replica, as leader, cannot read
/// the log.
public interface LogReadListener {
  /// Called when reading entries for a follower has failed. The file may be damaged, or may just
  /// have been purged. Must not block.
  void logReadFailed();
}
