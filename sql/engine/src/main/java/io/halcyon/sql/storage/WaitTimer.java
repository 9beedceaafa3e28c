package io.halcyon.sql.storage;

import io.halcyon.sql.context.ClusterLocks;

/// Books a statement's time as a lock wait, from the first call of `waiting` until it is closed.
/// Timers may overlap. Owned by the thread that has asked for it.
public interface WaitTimer extends AutoCloseable {
  /// For work that is no session's statement.
  WaitTimer NONE = new WaitTimer() {};

  default void waiting() {}

  /// As {@link #waiting()}, and shows other sessions which advisory lock is awaited.
  default void waiting(ClusterLocks.AdvisoryWait wait) {}

  @Override
  default void close() {}
}
