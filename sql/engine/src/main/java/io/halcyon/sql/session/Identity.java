package io.halcyon.sql.session;

import io.halcyon.sql.context.Oversight;

/// The identity of a connection.
///
/// @param database the name that the database `databaseId` had when the session began
/// @param authenticated whether the user was authenticated; otherwise the name is trusted
/// @param oversight the hook that audits the user's actions and enforces quotas
public record Identity(
    String user,
    String database,
    int databaseId,
    int processId,
    boolean authenticated,
    Oversight oversight) {}
