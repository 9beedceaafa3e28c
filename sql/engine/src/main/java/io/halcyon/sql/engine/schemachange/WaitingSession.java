package io.halcyon.sql.engine.schemachange;

/// The session that submits a job and waits for it, as far as the job cannot be stored with it.
/// Owned by the session's thread.
public interface WaitingSession {
  /// Returns whether it holds an advisory lock, for which its own job would wait.
  boolean holdsAdvisoryLocks();

  /// Sets `currval` and `lastval` as if the session had drawn a value.
  void onDrawn(int sequence, long value);
}
