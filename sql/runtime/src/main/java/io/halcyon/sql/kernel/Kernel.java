package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Vector;

/// The vectorized implementation of a function. Stateless and thread-safe.
public interface Kernel {
  /// Returns the results for all rows.
  ///
  /// @param arguments vectors of `rows` rows each; must not be modified
  /// @throws io.halcyon.sql.error.SqlError if the function fails for a row that is not NULL
  Vector apply(Vector[] arguments, int rows, SessionContext session);

  /// Returns the results for all rows, and accounts for their memory.
  default Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    return apply(arguments, rows, session);
  }
}
