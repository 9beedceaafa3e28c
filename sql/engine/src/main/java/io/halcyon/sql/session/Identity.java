package io.halcyon.sql.session;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.ClientConnection;

/// The identity of a connection.
///
/// @param database the name that the database `databaseId` had when the session began
/// @param authenticated whether the user was authenticated; otherwise the name is trusted
/// @param auditHook the hook that audits the user's actions and enforces quotas
/// @param tenant the database and login role to which the session's work is charged
public record Identity(
    String user,
    String database,
    int databaseId,
    int processId,
    boolean authenticated,
    AuditAndQuotaHook auditHook,
    ClientConnection connection,
    Tenant tenant) {
  /// The identity of a session that the engine opens for itself.
  public Identity(
      String user,
      String database,
      int databaseId,
      int processId,
      boolean authenticated,
      AuditAndQuotaHook auditHook) {
    this(
        user,
        database,
        databaseId,
        processId,
        authenticated,
        auditHook,
        ClientConnection.local(),
        Tenant.SYSTEM);
  }

  /// Returns the id of the role that logged in; 0 for a trusted name or the engine's own session.
  public int loginRole() {
    return Math.max(0, tenant.role());
  }

  /// Returns the privileges of the login, whatever role the session has set.
  public PrivilegeChecker loginPrivileges(CatalogSnapshot catalog) {
    return loginRole() == 0
        ? PrivilegeChecker.of(catalog, user, authenticated)
        : PrivilegeChecker.ofRole(catalog, loginRole());
  }
}
