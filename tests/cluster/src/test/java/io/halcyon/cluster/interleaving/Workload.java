package io.halcyon.cluster.interleaving;

import io.halcyon.checker.transactions.TransactionHistory;
import java.util.List;

/// The statements of a run, and the check of their results. Owned by the thread whose turn it is.
interface Workload {
  /// Returns the isolation levels, which the sessions take in turn.
  List<Session.Level> levels();

  /// @param options the tables' `WITH` clause
  void createTables(Session session, String options);

  void runTransaction(Session session);

  /// Reads what all transactions have left.
  void readAll(Session session);

  /// Returns the violations.
  ///
  /// @param deadlocks includes those that a retry has hidden
  List<String> check(TransactionHistory history, int deadlocks);
}
