package io.halcyon.sql.audit;

import java.util.Map;

/// An action whose attempt is in the audit trail, and whose outcome is still to be recorded.
/// Thread-safe.
@FunctionalInterface
public interface AuditAttempt {
  /// Records nothing.
  AuditAttempt NONE = (_, _) -> {};

  /// Records the outcome, with the fields of the attempt. Only the first call counts. It does not
  /// fail, but may block for a bounded time.
  ///
  /// @param details fields that were not known before the action, as in [AuditEvent#details]
  void end(AuditOutcome outcome, Map<String, String> details);

  default void end(AuditOutcome outcome) {
    end(outcome, Map.of());
  }
}
