package io.halcyon.sql.catalog;

/// A constraint whose check may wait for the commit, if it was declared so
/// (docs/internals/sql-execution.md#constraints).
public interface Deferrable {
  /// Returns what `SET CONSTRAINTS` knows it by.
  int id();

  String name();

  boolean deferrable();

  /// Returns whether it waits unless a transaction says otherwise.
  boolean initiallyDeferred();

  /// Returns how that is declared, behind a space; nothing for what cannot wait.
  default String deferral() {
    return (deferrable() ? " DEFERRABLE" : "") + (initiallyDeferred() ? " INITIALLY DEFERRED" : "");
  }
}
