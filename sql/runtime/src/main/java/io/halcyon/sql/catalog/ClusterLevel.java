package io.halcyon.sql.catalog;

/// Reports the cluster version, which all processes of the cluster support.
public interface ClusterLevel {
  /// Returns the current cluster version (docs/adr/0028).
  int level();

  /// Returns whether all routers support databases, which is false at older cluster versions.
  boolean hasDatabases();
}
