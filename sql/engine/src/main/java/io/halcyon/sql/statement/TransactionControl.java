package io.halcyon.sql.statement;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.retry.Restart;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Begins and ends a session's transactions and savepoints at the engine. After a failure inside a
/// transaction, only {@link #rollback} and {@link #rollbackTo} are allowed. Owned by one thread.
public interface TransactionControl {
  /// Begins a transaction, or its next attempt after a {@link #restart}.
  void begin(TransactionOptions options);

  /// Replaces the options of the current transaction. One that has had several statements does not
  /// become an autocommit transaction again.
  ///
  /// @throws io.halcyon.sql.error.SqlError 25001 if it has read, and the snapshot would differ
  void change(TransactionOptions options);

  /// Returns whether the current transaction's snapshot is already fixed.
  boolean hasRead();

  /// Records that a result of the current attempt depends on a start time. Returns the time to use,
  /// which is later if the attempt has read a row that may be as new.
  ///
  /// @param micros since 2000-01-01 UTC
  /// @param ofLaterStatement whether it is not the start of the transaction
  /// @param replaceable whether the transaction could still run again with another time, without
  ///   changing a row that the client has received
  long useStartTime(long micros, boolean ofLaterStatement, BooleanSupplier replaceable);

  /// Records that a further result depends on a time from {@link #useStartTime}.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the attempt has read a newer row since
  void reuseStartTime();

  /// Materializes the remaining rows of {@link StatementExecutor#execute}, so that they outlast the
  /// transaction however it ends.
  void detach(Rows rows);

  /// Commits. If this throws, the caller must call {@link #rollback} or {@link #restart}.
  ///
  /// @param context called if deferred constraints must be checked
  void commit(Supplier<SessionContext> context);

  /// Rolls back the transaction.
  void rollback();

  /// Rolls back an attempt that has failed for a conflict. The next {@link #begin} starts another
  /// attempt of the same transaction. That one keeps the advisory locks.
  ///
  /// @return false if the transaction has given up locks that its statements asked for explicitly,
  ///   before the client asked for the commit
  boolean restart(Restart restart);

  void savepoint(String name);

  void rollbackTo(String name);

  /// Handles a failed statement of an explicit transaction: releases the locks acquired since the
  /// last savepoint, without waiting for the client to roll back.
  void abort();

  void release(String name);
}
