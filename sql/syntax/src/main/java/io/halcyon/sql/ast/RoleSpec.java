package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;

/// A role, given by name or by a keyword such as `CURRENT_USER`.
public record RoleSpec(Position at, Kind kind, String name) {
  /// How the role is given; the name is empty unless it is `NAMED`.
  public enum Kind {
    NAMED,
    CURRENT_ROLE,
    CURRENT_USER,
    SESSION_USER,
    PUBLIC
  }
}
