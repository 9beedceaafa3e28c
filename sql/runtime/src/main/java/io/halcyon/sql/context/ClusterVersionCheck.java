package io.halcyon.sql.context;

/// Refuses SQL that the older routers of a cluster could not run (docs/adr/0028). Thread-safe.
public interface ClusterVersionCheck {
  /// Accepts every version. It is only for binding SQL again that the catalog holds, or that the
  /// statement's own context checks as well.
  ClusterVersionCheck ALREADY_CHECKED = _ -> {};

  /// @throws io.halcyon.sql.error.SqlError 55000 if the cluster version is lower
  void requireAtLeast(int version);
}
