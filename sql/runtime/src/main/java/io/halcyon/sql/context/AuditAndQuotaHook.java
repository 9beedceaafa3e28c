package io.halcyon.sql.context;

import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;

/// A session's way into the audit trail, and its request quota. It knows the login role, the
/// client's address, the protocol, the session and the database. Thread-safe.
public interface AuditAndQuotaHook {
  /// Records nothing, and sets no quota.
  AuditAndQuotaHook NONE =
      new AuditAndQuotaHook() {
        @Override
        public AuditAttempt attempt(AuditEvent event) {
          return AuditAttempt.NONE;
        }

        @Override
        public void record(AuditEvent event) {}

        @Override
        public void refused(AuditEvent event, AuditOutcome outcome) {}

        @Override
        public void onAccess(String operation, String object, boolean allowed) {}

        @Override
        public void beforeStatement() {}
      };

  /// Records an attempt. Call it before anything takes effect, and end the result on every path.
  /// Blocks until the record is written.
  ///
  /// @throws io.halcyon.sql.error.SqlError 58030 if it cannot be written; the action must not run
  AuditAttempt attempt(AuditEvent event);

  /// Like [#attempt], for an action whose outcome is not recorded, such as a read.
  void record(AuditEvent event);

  /// Records an action that was refused before its attempt was recorded. Does not fail. Refusals
  /// beyond a rate are only counted.
  void refused(AuditEvent event, AuditOutcome outcome);

  /// Counts a privilege check, for `router.audit-access`.
  ///
  /// @param operation for instance `SELECT`
  /// @param object the object that is accessed
  /// @param allowed whether the user has the privilege
  void onAccess(String operation, String object, boolean allowed);

  /// Called before a statement runs.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53400 if the user's quota is exhausted; 57P03 if the
  ///   router is cut off
  void beforeStatement();
}
