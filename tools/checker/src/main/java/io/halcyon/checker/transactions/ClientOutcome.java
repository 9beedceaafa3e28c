package io.halcyon.checker.transactions;

/// The outcome of a transaction as its client observed it.
public enum ClientOutcome {
  /// It took effect between its invocation and its completion.
  COMMITTED,
  /// It did not take effect and never will.
  ABORTED,
  /// It may take effect at any time after its invocation, or never.
  AMBIGUOUS
}
