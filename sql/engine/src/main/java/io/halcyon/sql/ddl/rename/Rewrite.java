package io.halcyon.sql.ddl.rename;

/// The ways to rewrite a text, in the order in which they are tried.
enum Rewrite {
  /// Replaces each old name with the new one.
  DIRECT,

  /// Also qualifies the columns that a new name makes ambiguous, and casts the arguments of calls
  /// that a new overload could take.
  EXPLICIT,

  /// As {@link #EXPLICIT}, but the items of `FROM` keep their old names and column names through
  /// aliases. Joins with `USING` or `NATURAL` need this.
  ALIASED
}
