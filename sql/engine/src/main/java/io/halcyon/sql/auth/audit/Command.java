package io.halcyon.sql.auth.audit;

import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.settings.AuditSettings.LogClass;
import org.jspecify.annotations.Nullable;

/// A statement as the audit trail names it.
///
/// @param tag the command tag, without a row count
/// @param object the objects that it names; empty if there are none
record Command(AuditClass auditClass, String tag, String object, Policy policy) {
  /// When a statement is recorded.
  enum Policy {
    /// Always. Its outcome is that of its transaction.
    TRANSACTIONAL(null),
    /// Always. No rollback undoes it.
    IMMEDIATE(null),
    /// For the relations that it reads and writes, on request.
    ACCESSES(null),
    FUNCTION(LogClass.FUNCTION),
    MISC(LogClass.MISC),
    MISC_SET(LogClass.MISC_SET);

    /// The class of `pgaudit.log` that asks for a record of the statement itself, if any.
    final @Nullable LogClass requestedBy;

    Policy(@Nullable LogClass requestedBy) {
      this.requestedBy = requestedBy;
    }

    boolean isAlways() {
      return this == TRANSACTIONAL || this == IMMEDIATE;
    }
  }
}
