package io.halcyon.router.health;

/// The reader of a finding. It affects the wording, never what is found or its severity.
public enum Audience {
  /// A superuser.
  OPERATOR,
  /// Any visitor of the console: no statements, keys, locations, or names of tables and users.
  PUBLIC
}
