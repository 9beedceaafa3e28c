package io.halcyon.verify.database;

import io.halcyon.checker.workloads.LedgerState;

/// Published tables (see [LedgerState]) and their subscriber. The methods fail as those of
/// [Tables].
public interface Ledger {
  /// Creates the tables on both sides, and the publication. Idempotent.
  void create();

  /// Creates the subscription unless it exists.
  ///
  /// @return whether it has copied the tables and follows them
  boolean subscribe();

  /// Runs the next transaction on the publisher, and returns its number.
  long append();

  LedgerState publisher();

  LedgerState subscriber();

  /// Returns a position at or after every commit so far.
  String position();

  /// Returns whether the subscriber has applied everything up to a position.
  ///
  /// @throws WrongAnswerException if a conflict has stopped the subscription
  boolean hasApplied(String position);
}
