package io.halcyon.sql.statement;

import io.halcyon.sql.memory.MemoryBudget;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the engine how a client's statement is run and retried, so that the engine can choose the
/// cheapest kind of transaction for it. Owned by one thread.
public interface AutocommitControl {
  /// Runs several statements as one unit without client interaction, such as a `DO`.
  <T> T runAsUnit(Supplier<T> work);

  /// Declares that the current transaction is an autocommit statement: it has one statement, and
  /// commits if that succeeds.
  void markAutocommit();

  /// Hints that the transaction ends after the next executed statement. It changes no result.
  void commitAfterNextStatement();

  /// Declares that the next transaction is a retry after a serialization failure or deadlock.
  void markRetry();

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

  /// Records the state of the session-level advisory locks, which a rollback does not change.
  void markAdvisoryLocks();

  /// Releases the advisory locks acquired since {@link #markAdvisoryLocks}. Does nothing and
  /// returns false if an earlier lock has been released since.
  boolean revertAdvisoryLocks();
}
