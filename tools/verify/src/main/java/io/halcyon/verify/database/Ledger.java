package io.halcyon.verify.database;

import io.halcyon.checker.workloads.LedgerState;

/// Published tables (see [LedgerState]) and their subscribers. The methods fail as those of
/// [Tables].
public interface Ledger {
  /// One copy of the tables, with its subscription.
  interface Subscriber {
    /// Creates the empty tables. Idempotent.
    void create();

    /// Creates the subscription. Must not be repeated, since a failed call may still take effect.
    ///
    /// @throws IllegalArgumentException if the first subscriber is refused, as for a wrong address
    void subscribe();

    /// Returns whether the subscription has copied the tables and follows them.
    ///
    /// @throws WrongAnswerException if a conflict has stopped it
    boolean isReady();

    /// Returns whether the subscription has applied everything up to a position.
    ///
    /// @throws WrongAnswerException if a conflict has stopped it
    boolean hasApplied(String position);

    /// Returns whether the publisher has given up the slot's history, as a forced erasure does.
    boolean hasLostSlot();

    LedgerState state();

    /// Drops the subscription and its slot, and keeps the tables. Idempotent.
    void unsubscribe();
  }

  /// Creates the tables and the publication. Idempotent.
  ///
  /// @throws IllegalArgumentException if that is refused, as for a missing privilege
  void create();

  /// Runs the next transaction on the publisher, and returns its number.
  long append();

  LedgerState state();

  /// Returns a position at or after every commit so far.
  String position();

  /// @param number from 1
  Subscriber subscriber(int number);
}
