package io.halcyon.sql.context;

import org.jspecify.annotations.Nullable;

/// The identity of code that no client has connected to run. It has only its context's user, and
/// cannot be cancelled by a process id.
public record FixedIdentity(boolean authenticated, AuditAndQuotaHook auditHook)
    implements SessionIdentity {
  public static final FixedIdentity UNAUTHENTICATED =
      new FixedIdentity(false, AuditAndQuotaHook.NONE);
  public static final FixedIdentity AUTHENTICATED = new FixedIdentity(true, AuditAndQuotaHook.NONE);

  @Override
  public int loginRole() {
    return 0;
  }

  @Override
  public @Nullable SecurityContext securityContext() {
    return null;
  }

  @Override
  public int processId() {
    return 0;
  }

  @Override
  public ClientConnection connection() {
    return ClientConnection.local();
  }
}
