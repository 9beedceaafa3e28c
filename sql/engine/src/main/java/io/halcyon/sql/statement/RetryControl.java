package io.halcyon.sql.statement;

import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.retry.Contention;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a session needs of the engine to run work again after a conflict. Owned by one thread.
public interface RetryControl {
  /// Runs several statements as one unit without client interaction, such as a `DO`.
  <T> T runAsUnit(Supplier<T> work);

  /// Returns what the current transaction's attempts have lost to other transactions.
  Contention contention();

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
