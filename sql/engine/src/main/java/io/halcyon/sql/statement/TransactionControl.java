package io.halcyon.sql.statement;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.storage.TransactionMode;
import java.util.function.Supplier;

/// Begins and ends a session's transactions and savepoints at the engine. After a failure inside a
/// transaction, only {@link #rollback} and {@link #rollbackTo} are allowed. Owned by one thread.
public interface TransactionControl {
  /// Begins a transaction, or changes the mode of the current one.
  ///
  /// @param implicit whether it covers only one statement or the statements of one message
  void begin(TransactionMode mode, boolean implicit);

  /// Returns whether the current transaction's snapshot is already fixed.
  boolean hasRead();

  /// Materializes the remaining rows of {@link StatementExecutor#execute}, so that they outlast the
  /// transaction however it ends.
  void detach(Rows rows);

  /// Commits. The transaction has ended even if this throws.
  ///
  /// @param context called if deferred constraints must be checked
  void commit(Supplier<SessionContext> context);

  /// Rolls back the transaction.
  void rollback();

  void savepoint(String name);

  void rollbackTo(String name);

  /// Handles a failed statement of an explicit transaction: releases the locks acquired since the
  /// last savepoint, without waiting for the client to roll back.
  void abort();

  void release(String name);
}
