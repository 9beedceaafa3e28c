package io.halcyon.sql.statement;

import io.halcyon.sql.storage.TransactionOptions;

/// What holds for one execution of a bound statement.
///
/// @param transaction the options of its transaction when it starts
/// @param nested whether a function runs it
public record StatementOptions(TransactionOptions transaction, boolean nested) {
  /// Returns whether it is the only statement of its transaction, which commits after it.
  public boolean isAutocommit() {
    return transaction.isAutocommit();
  }

  /// Returns whether it is neither in a transaction block nor in a function.
  public boolean isImplicit() {
    return transaction.isImplicit() && !nested;
  }

  public boolean isRetry() {
    return transaction.retry();
  }
}
