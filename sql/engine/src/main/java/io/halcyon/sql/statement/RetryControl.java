package io.halcyon.sql.statement;

import io.halcyon.sql.memory.MemoryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a session needs of the engine to run work again after a conflict. Owned by one thread.
public interface RetryControl {
  /// Runs several statements as one unit without client interaction, such as a `DO`.
  <T> T runAsUnit(Supplier<T> work);

  /// Returns whether the last attempt failed because of another transaction's reads, writes or
  /// locks. Retries overcome that; they may not overcome other serialization failures, such as one
  /// that a function raises.
  boolean hasLostToContention();

  /// Returns how long the current statement may wait for a row lock: 0 without a limit, and 1 if it
  /// has asked not to wait.
  long lockWaitMillis();

  /// Runs statements that wait no longer for a lock than this, whatever their own `lock_timeout`.
  ///
  /// @param millis as from {@link #lockWaitMillis}
  <T extends @Nullable Object> T withLockWait(long millis, Supplier<T> work);

  /// Returns memory for a result that is sent after its commit, which a cancel does not affect.
  MemoryBudget resultMemory();

  /// Releases the session-level advisory locks acquired since the transaction's first attempt
  /// began, which a rollback does not. Does nothing and returns false if an earlier lock has been
  /// released since.
  boolean revertAdvisoryLocks();
}
