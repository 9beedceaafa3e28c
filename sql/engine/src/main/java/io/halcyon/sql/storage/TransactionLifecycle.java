package io.halcyon.sql.storage;

import org.jspecify.annotations.Nullable;

/// Restarts a transaction that can write, and sets its savepoints.
public interface TransactionLifecycle extends StorageSnapshot {
  void savepoint(String name);

  /// Undoes the writes since a savepoint, and releases the locks that were taken since.
  void rollbackTo(String name);

  void release(String name);

  /// Drops the reads and writes after a conflict, and hands the transaction's age and row locks to
  /// a new one. This one has then ended. After a failed commit, some of the locks are released.
  ///
  /// @return null, without effect, if the transaction has nothing to hand over
  @Nullable StorageTransaction restart();
}
