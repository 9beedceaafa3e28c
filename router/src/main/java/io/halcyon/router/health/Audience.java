package io.halcyon.router.health;

/// Who reads a finding. It changes the wording, never what is found or how urgent it is.
public enum Audience {
  /// A superuser.
  OPERATOR,
  /// Anybody who reaches the console: no statements, keys, locations, or names of tables and users.
  PUBLIC
}
