package io.halcyon.sql.context;

/// When a statement and its transaction began, in microseconds since 2000-01-01 UTC. Ask only for a
/// time that a result depends on: from then on the transaction must not read a newer row.
public interface StartTimes {
  /// Returns `now()`.
  long transactionMicros();

  /// Returns `statement_timestamp()`.
  long statementMicros();

  /// The times of work that belongs to no session's transaction.
  record Fixed(long transactionMicros, long statementMicros) implements StartTimes {}
}
