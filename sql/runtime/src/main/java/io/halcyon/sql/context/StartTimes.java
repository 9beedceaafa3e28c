package io.halcyon.sql.context;

/// When a statement and its transaction began, in microseconds since 2000-01-01 UTC. Ask only for a
/// time that a result depends on: from then on the transaction must not read a newer row.
public interface StartTimes {
  /// Returns `now()`.
  long transactionMicros();

  /// Returns `statement_timestamp()`.
  long statementMicros();

  /// Returns when the statement arrived, for a use that needs no order with the rows that it reads.
  long arrivalMicros();

  /// The times of work that belongs to no session's transaction.
  record Fixed(long transactionMicros, long statementMicros) implements StartTimes {
    @Override
    public long arrivalMicros() {
      return statementMicros;
    }
  }
}
