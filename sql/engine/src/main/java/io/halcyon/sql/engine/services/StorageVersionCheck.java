package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.ClusterVersionSource;
import io.halcyon.sql.context.ClusterVersionCheck;

/// Checks the cluster version that the storage reports at the time of the call.
public record StorageVersionCheck(ClusterVersionSource cluster) implements ClusterVersionCheck {
  @Override
  public void requireAtLeast(int version) {
    if (cluster.clusterVersion() < version) {
      throw CatalogVersionGate.versionTooLow();
    }
  }
}
