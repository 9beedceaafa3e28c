package io.halcyon.sql.catalog;

/// A constraint that can be declared `DEFERRABLE`, so that its check runs at commit
/// (docs/internals/sql-execution.md#constraints).
public interface Deferrable {
  /// Returns the id that `SET CONSTRAINTS` uses.
  int id();

  String name();

  boolean deferrable();

  /// Returns whether the check is deferred by default.
  boolean initiallyDeferred();

  /// Returns the deferral clause with a leading space; empty if the constraint is not deferrable.
  default String deferral() {
    return (deferrable() ? " DEFERRABLE" : "") + (initiallyDeferred() ? " INITIALLY DEFERRED" : "");
  }
}
