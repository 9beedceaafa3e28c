package io.halcyon.router.access;

import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.Protocol;

/// The user on whose behalf a request is served.
///
/// @param authenticated whether the identity is verified; if not, the name is empty or only claimed
///   by the client
/// @param from the client's address; empty if unknown
public record Caller(String name, boolean authenticated, String from, Protocol protocol) {
  /// The anonymous, unauthenticated caller.
  public static final Caller ANONYMOUS = new Caller("", false, "");

  /// A caller over gRPC.
  public Caller(String name, boolean authenticated, String from) {
    this(name, authenticated, from, Protocol.GRPC);
  }

  /// Returns the caller as the audit trail names it.
  public Actor actor(String session, String database) {
    return new Actor(name, authenticated, from, protocol, session, database);
  }

  /// Returns ` by NAME from ADDRESS` for a message, without the parts that are not known.
  public String attribution() {
    return (name.isEmpty() ? "" : " by " + name) + (from.isEmpty() ? "" : " from " + from);
  }
}
