package io.halcyon.sql.catalog;

/// What all processes of the cluster understand.
public interface ClusterLevel {
  /// Returns the level of compatibility that the cluster works at (docs/adr/0028).
  int level();

  /// Returns whether all routers know of databases: not while the cluster works at an older level.
  boolean hasDatabases();
}
