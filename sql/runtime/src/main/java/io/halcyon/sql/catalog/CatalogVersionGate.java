package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// The error of the router's checks of cluster versions. Stateless.
public final class CatalogVersionGate {
  private CatalogVersionGate() {}

  /// Returns the error for a feature that needs a newer cluster version.
  public static SqlError versionTooLow() {
    return new SqlError(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        "this feature needs a newer cluster version: upgrade all nodes and routers, then "
            + "run halcyon admin upgrade finalize");
  }
}
