package io.halcyon.router.access;

/// The user on whose behalf a request is served.
///
/// @param authenticated whether the identity is verified; if not, the name is empty or only claimed
///   by the client
/// @param from the client's address; empty if unknown
public record Caller(String name, boolean authenticated, String from) {
  /// The anonymous, unauthenticated caller.
  public static final Caller ANONYMOUS = new Caller("", false, "");

  /// Returns ` by NAME from ADDRESS` for a message, without the parts that are not known.
  public String attribution() {
    return (name.isEmpty() ? "" : " by " + name) + (from.isEmpty() ? "" : " from " + from);
  }
}
