package io.halcyon.sql.context;

import org.jspecify.annotations.Nullable;

/// A user's function as SQL that means the same along a reader's search path.
public interface RoutineText {
  /// Returns whether its bare name finds it.
  boolean isVisible();

  /// Returns its name, with the schema if that is needed.
  String name();

  /// Returns it as a `regprocedure`.
  String signature();

  /// Returns what stands between its parentheses.
  String arguments(boolean withDefaults);

  /// Returns what follows its `RETURNS`; null for a procedure.
  @Nullable String result();

  /// Returns the statement that would make it, as `pg_get_functiondef` does.
  String definition();
}
