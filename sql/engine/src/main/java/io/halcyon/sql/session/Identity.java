package io.halcyon.sql.session;

import io.halcyon.sql.context.AuditAndQuotaHook;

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
    AuditAndQuotaHook auditHook) {}
