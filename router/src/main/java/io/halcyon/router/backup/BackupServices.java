package io.halcyon.router.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.destination.Destinations;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// What backup and restore jobs use of their router.
///
/// @param routers lists the ids of all routers; blocks
public record BackupServices(
    Exporter exporter,
    TableRestores tables,
    BulkAccess bulk,
    Storage storage,
    JobControl jobs,
    ClusterAdmin admin,
    ClusterView view,
    PhysicalClock clock,
    long routerId,
    Supplier<String> routerAddress,
    Supplier<List<Long>> routers,
    Supplier<CatalogSnapshot> catalog,
    Destinations destinations,
    AuditTrail audit) {
  /// Returns the placement groups that have shards.
  List<Integer> groups() {
    ShardMap map = view.current();
    if (!map.hasRing()) {
      throw new HalcyonException(new Failure.Unavailable("no ring yet"));
    }
    return map.ring().groups();
  }

  /// Returns the root of a job's destination.
  BackupDirectory root(BackupSpec spec) throws IOException {
    return destinations.backups(spec.place().withPath(""));
  }

  boolean wasRestored() {
    return view.current().state().getHistory().getStartTimestamp() != 0;
  }

  Duration lease() {
    return jobs.runners().leaseDuration();
  }
}
