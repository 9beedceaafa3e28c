package io.halcyon.bench.tpcc;

import java.sql.SQLException;

/// A business transaction with its input, so that a retry repeats the same work.
sealed interface Transaction permits NewOrder, Payment, OrderStatus, Delivery, StockLevel {
  /// Runs the statements; the caller ends the transaction.
  ///
  /// @return false if the input requires a rollback
  boolean run(Session session) throws SQLException;
}
