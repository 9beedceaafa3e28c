package io.halcyon.router.audit;

/// Who acts, and from where. A part that is not known or does not apply is empty.
///
/// @param user the login role
/// @param authenticated whether the user is verified; otherwise the client only claims the name
/// @param from the client's IP address
/// @param session a SQL session's process id, or the name of a gRPC connection or a job
public record Actor(
    String user,
    boolean authenticated,
    String from,
    Protocol protocol,
    String session,
    String database) {}
