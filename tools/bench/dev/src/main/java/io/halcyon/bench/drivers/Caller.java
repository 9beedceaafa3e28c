package io.halcyon.bench.drivers;

import java.sql.SQLException;
import java.util.List;

/// One thread's access to the database through a driver. Statements have the parameters `$1`, `$2`
/// and so on, in that order. Not thread-safe.
interface Caller {
  /// Runs a query with the columns `bigint, bigint, text`, and reads every value.
  ///
  /// @return the sum of the numbers and of the lengths of the texts
  long read(String sql, long... parameters) throws SQLException;

  /// Returns the number of rows changed.
  long update(String sql, long... parameters) throws SQLException;

  /// Runs a batch in one transaction, and returns the number of rows changed.
  long batch(String sql, List<List<Object>> rows) throws SQLException;

  /// Runs the body in one transaction.
  void transact(Body body) throws SQLException;

  interface Body {
    void run(Caller inTransaction) throws SQLException;
  }
}
