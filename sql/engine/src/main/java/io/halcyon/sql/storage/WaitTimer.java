package io.halcyon.sql.storage;

import io.halcyon.sql.context.ClusterLocks;

/// Accounts a statement's time as a lock wait, from the first call of `waiting` until the timer is
/// closed. Timers may overlap. Owned by the thread that requested it.
public interface WaitTimer extends AutoCloseable {
  /// A timer for work outside any session's statement.
  WaitTimer NONE = new WaitTimer() {};

  default void waiting() {}

  /// As {@link #waiting()}, and shows other sessions which advisory lock is awaited.
  default void waiting(ClusterLocks.AdvisoryWait wait) {}

  @Override
  default void close() {}
}
