package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.error.SqlError;

/// Reports the cluster version, which all processes of the cluster support.
public interface ClusterVersionSource {
  /// Returns the current cluster version (docs/adr/0028).
  int clusterVersion();

  /// Returns whether the cluster may store and send what the previous release cannot read.
  default boolean isFinalized() {
    return Finalization.isDone(clusterVersion());
  }

  /// Refuses a feature that needs a format which the previous release cannot read.
  ///
  /// @param feature the subject of the error's sentence
  /// @throws SqlError 55000 until the upgrade is finalized
  default void requireFinalized(String feature) {
    if (!isFinalized()) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              feature + " is not available until the upgrade is finalized")
          .withHint("Upgrade all nodes and routers, then run halcyon admin upgrade finalize.");
    }
  }
}
