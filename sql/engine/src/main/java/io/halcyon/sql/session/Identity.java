package io.halcyon.sql.session;

import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.ClientConnection;

/// The identity of a connection.
///
/// @param database the name that the database `databaseId` had when the session began
/// @param authenticated whether the user was authenticated; otherwise the name is trusted
/// @param auditHook the hook that audits the user's actions and enforces quotas
public record Identity(
    String user,
    String database,
    int databaseId,
    int processId,
    boolean authenticated,
    AuditAndQuotaHook auditHook,
    ClientConnection connection) {
  /// The identity of a session that has no client on the network.
  public Identity(
      String user,
      String database,
      int databaseId,
      int processId,
      boolean authenticated,
      AuditAndQuotaHook auditHook) {
    this(user, database, databaseId, processId, authenticated, auditHook, ClientConnection.local());
  }
}
