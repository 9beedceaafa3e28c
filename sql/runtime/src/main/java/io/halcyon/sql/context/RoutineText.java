package io.halcyon.sql.context;

import org.jspecify.annotations.Nullable;

/// Prints a user-defined function as SQL that resolves correctly under the reader's search path.
public interface RoutineText {
  /// Returns whether the unqualified name resolves to this function.
  boolean isVisible();

  /// Returns its name, with the schema if that is needed.
  String name();

  /// Returns it as a `regprocedure`.
  String signature();

  /// Returns the parameter list, without parentheses.
  String arguments(boolean withDefaults);

  /// Returns the text after `RETURNS`; null for a procedure.
  @Nullable String result();

  /// Returns the `RETURN` or `BEGIN ATOMIC` clause; null if the body is a string.
  @Nullable String sqlBody();

  /// Returns the `CREATE` statement, as `pg_get_functiondef` does.
  String definition();
}
