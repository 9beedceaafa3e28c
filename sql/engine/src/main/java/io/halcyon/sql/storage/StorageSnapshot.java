package io.halcyon.sql.storage;

/// What every transaction can do: read, end and be cancelled. Only a {@link StorageTransaction} can
/// also write and lock.
public interface StorageSnapshot extends SnapshotControl, ShardEvaluation, LoadAccounting {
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

  /// Makes the call in progress fail, and all reads, writes and commits until {@link #resume}.
  /// Cancelling a lock wait ends the transaction. Any thread may call it.
  void cancel();

  /// Accepts calls again after {@link #cancel}.
  void resume();

  /// Keeps the transaction from timing out as idle while its session waits elsewhere.
  void keepAlive();
}
