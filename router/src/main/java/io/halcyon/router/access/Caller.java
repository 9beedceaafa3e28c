package io.halcyon.router.access;

/// Whose request is served.
///
/// @param authenticated whether he has proved who he is; else the name is empty or what he says
/// @param from the address of his machine; empty if it is not known
public record Caller(String name, boolean authenticated, String from) {
  /// Somebody whom nobody has asked.
  public static final Caller ANYBODY = new Caller("", false, "");

  /// Returns ` by NAME from ADDRESS` for a message, without the parts that are not known.
  public String attribution() {
    return (name.isEmpty() ? "" : " by " + name) + (from.isEmpty() ? "" : " from " + from);
  }
}
