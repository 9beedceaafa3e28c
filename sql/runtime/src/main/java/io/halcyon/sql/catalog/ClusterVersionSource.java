package io.halcyon.sql.catalog;

/// Reports the cluster version, which all processes of the cluster support.
public interface ClusterVersionSource {
  /// Returns the current cluster version (docs/adr/0028).
  int clusterVersion();

  /// Returns whether all routers support databases, which is false at older cluster versions.
  boolean hasDatabases();
}
