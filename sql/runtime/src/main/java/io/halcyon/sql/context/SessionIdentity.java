package io.halcyon.sql.context;

import org.jspecify.annotations.Nullable;

/// Who runs a statement, and who observes it.
public interface SessionIdentity {
  /// Returns whether the session's user has authenticated.
  boolean authenticated();

  /// Returns the id that the login's role had when the session began; 0 if it had none.
  int loginRole();

  /// Returns the identities with which the statement runs; null without a session.
  @Nullable SecurityContext securityContext();

  /// Returns the hook that observes the user's table accesses.
  AuditAndQuotaHook auditHook();

  /// Returns the process id that a client needs to cancel the session's statement.
  int processId();

  ClientConnection connection();
}
