package io.halcyon.sql.storage;

import org.jspecify.annotations.Nullable;

/// Ends, restarts and cancels a transaction, and sets its savepoints.
public interface TransactionLifecycle {
  void savepoint(String name);

  /// Undoes the writes since a savepoint, and releases the locks that were taken since.
  void rollbackTo(String name);

  void release(String name);

  /// Commits, and returns the commit timestamp; 0 if nothing was written. The transaction has ended
  /// even if this throws.
  ///
  /// @param notAfter the highest allowed commit timestamp; above it the commit fails with
  ///   `MustRestart`
  long commit(long notAfter);

  /// Commits without a bound on the timestamp.
  default long commit() {
    return commit(Long.MAX_VALUE);
  }

  /// Rolls back the transaction. Does nothing if it has ended.
  void rollback();

  /// Drops the reads and writes after a conflict, and hands the transaction's age and row locks to
  /// a new one. This one has then ended. After a failed commit, some of the locks are released.
  ///
  /// @return null, without effect, if the transaction has nothing to hand over
  @Nullable StorageTransaction restart();

  /// Makes the call in progress fail, and all reads, writes and commits until {@link #resume}.
  /// Cancelling a lock wait ends the transaction. Any thread may call it.
  void cancel();

  /// Accepts calls again after {@link #cancel}.
  void resume();

  /// Keeps the transaction from timing out as idle while its session waits elsewhere.
  void keepAlive();
}
