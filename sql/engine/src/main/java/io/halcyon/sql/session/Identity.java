package io.halcyon.sql.session;

import io.halcyon.sql.context.Oversight;

/// Who is connected.
///
/// @param database the name that the one of `databaseId` had when the session began
/// @param authenticated whether the user has proved who he is; else he is believed
/// @param oversight watches over what he does
public record Identity(
    String user,
    String database,
    int databaseId,
    int processId,
    boolean authenticated,
    Oversight oversight) {}
