package io.halcyon.sql.context;

/// Watches over what a user does with tables: for an audit, and lest he does too much. Never told
/// values, nor the text of statements. Thread-safe.
@FunctionalInterface
public interface Oversight {
  /// Nobody wants to know.
  Oversight NONE = (_, _, _) -> {};

  /// @param operation for instance `SELECT`
  /// @param object what it is done with
  /// @param allowed whether he may do that
  void used(String operation, String object, boolean allowed);

  /// A statement is about to run.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400 if its user has to wait
  default void begins() {}
}
