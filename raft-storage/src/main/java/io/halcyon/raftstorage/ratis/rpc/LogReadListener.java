package io.halcyon.raftstorage.ratis.rpc;

/// Implemented by a state machine that wants to know when its leader cannot read the log.
public interface LogReadListener {
  /// Reading entries for a follower has failed. The file may be damaged, or just purged. Must not
  /// block.
  void logReadFailed();
}
