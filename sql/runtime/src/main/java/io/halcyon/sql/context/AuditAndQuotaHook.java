package io.halcyon.sql.context;

/// Observes a user's table accesses, for auditing and request quotas. It never receives values or
/// statement text. Thread-safe.
public interface AuditAndQuotaHook {
  /// Records nothing, and sets no quota.
  AuditAndQuotaHook NONE =
      new AuditAndQuotaHook() {
        @Override
        public void onAccess(String operation, String object, boolean allowed) {}

        @Override
        public void beforeStatement() {}
      };

  /// @param operation for instance `SELECT`
  /// @param object the object that is accessed
  /// @param allowed whether the user has the privilege
  void onAccess(String operation, String object, boolean allowed);

  /// Called before a statement runs.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400 if the user's quota is exhausted
  void beforeStatement();
}
