package io.halcyon.sql.context;

/// Observes a user's table accesses, for auditing and request quotas. It never receives values or
/// statement text. Thread-safe.
@FunctionalInterface
public interface AuditAndQuotaHook {
  /// A hook that does nothing.
  AuditAndQuotaHook NONE = (_, _, _) -> {};

  /// @param operation for instance `SELECT`
  /// @param object the object that is accessed
  /// @param allowed whether the user has the privilege
  void onAccess(String operation, String object, boolean allowed);

  /// Called before a statement runs.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400 if the user's quota is exhausted
  default void beforeStatement() {}
}
