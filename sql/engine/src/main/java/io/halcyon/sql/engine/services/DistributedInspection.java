package io.halcyon.sql.engine.services;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.catalog.store.AdvisoryLockListing;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.catalog.store.ColocationListing;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.ScheduleReport;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.catalog.store.StorageOrigin;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.catalog.store.StoredBytesListing;
import io.halcyon.sql.catalog.store.SubscriptionReport;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.context.SessionClock;
import io.halcyon.sql.context.StorageInspection;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports on stored data, and lists the records of the cluster that system views show.
record DistributedInspection(
    AttachedStatement statement,
    Storage storage,
    StatisticsCache statisticsCache,
    JobControl jobControl,
    Supplier<List<ScheduleReport>> scheduleReports,
    IndexCheck indexCheck,
    SessionClock clock)
    implements StorageInspection,
        StoredBytesListing,
        JobListing,
        ScheduleReport.Listing,
        ColocationListing,
        SubscriptionReport.Listing,
        AdvisoryLockListing {
  @Override
  public @Nullable Long bytesOf(long relation, Measured what) {
    return new RelationSizes(storage, statement.view().snapshot()).of(relation, what);
  }

  /// Returns the statement's catalog, with recent objects of other databases too.
  private CatalogSnapshot recentCatalog() {
    EngineTransaction transaction = statement.transaction();
    return transaction == null ? statement.view().snapshot() : transaction.confirmedSnapshot();
  }

  @Override
  public @Nullable Long databaseBytes(Object which) {
    CatalogSnapshot catalog = recentCatalog();
    Descriptor found =
        which instanceof Long oid
            ? catalog.find(oid.intValue())
            : catalog.requireDatabase(which.toString());
    PrivilegeChecker user = statement.privileges();
    boolean monitors = user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS);
    if (!(found instanceof DatabaseDescriptor)) {
      if (monitors) {
        return null;
      }
      throw new SqlError(
          SqlState.INVALID_CATALOG_NAME, "database with OID %s does not exist".formatted(which));
    }
    if (!monitors) {
      user.require(Privilege.CONNECT, found.id());
    }
    return new RelationSizes(storage, catalog).ofAll(catalog.in(found.id()).all());
  }

  /// Unlike PostgreSQL, also needs `CONNECT` on every database that it counts.
  @Override
  public @Nullable Long tablespaceBytes(Object which) {
    CatalogSnapshot catalog = recentCatalog();
    Tablespaces tablespaces = catalog.whole().tablespaces();
    PrivilegeChecker user = statement.privileges();
    boolean monitors = user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS);
    int group;
    if (!(which instanceof Long oid)) {
      group = tablespaces.groupNamed(which.toString());
    } else if (catalog.find(oid.intValue()) instanceof TablespaceDescriptor found) {
      group = found.group();
    } else if (oid == TablespaceDescriptor.DEFAULT_ID) {
      group = 0;
    } else if (monitors) {
      return null;
    } else {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "tablespace with OID %d does not exist".formatted(oid));
    }
    List<TableDescriptor> tables = tablespaces.tablesIn(group);
    if (!monitors) {
      TablespaceDescriptor own = tablespaces.ofGroup(group);
      if (own != null && group != tablespaces.groupOf(catalog.database())) {
        user.require(Privilege.CREATE, own.id());
      }
      tables.stream()
          .map(catalog::databaseOf)
          .distinct()
          .forEach(database -> user.require(Privilege.CONNECT, database));
    }
    return new RelationSizes(storage, catalog).ofAll(tables);
  }

  @Override
  public StoredBytes storedBytes() {
    return statisticsCache.meter().totals(recentCatalog());
  }

  @Override
  public @Nullable TableStatistics statistics(long table) {
    return statement.readsPast() ? null : statisticsCache.awaitOf(table);
  }

  @Override
  public void checkIndex(long oid) {
    statement.requirePresent("to check an index");
    indexCheck.run(oid, statement.privileges());
  }

  @Override
  public String origin(long sequence) {
    if (statement.view().snapshot().find((int) sequence) instanceof SequenceDescriptor found) {
      return StorageOrigin.of(storage, found);
    }
    throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "OID %d is not a sequence".formatted(sequence));
  }

  @Override
  public void resetSubscriptionStatistics(@Nullable Long oid) {
    statement.requirePresent("pg_stat_reset_subscription_stats");
    SubscriptionStore.resetErrorCounts(storage, recentCatalog(), oid, clock.nowMicros());
  }

  @Override
  public List<SubscriptionReport> subscriptions(CatalogSnapshot catalog) {
    return SubscriptionReport.all(
        storage, catalog, statement.privileges().isSuperuser() && !statement.readsPast());
  }

  @Override
  public List<ScheduleReport> schedules() {
    return statement.privileges().isSuperuser() ? scheduleReports.get() : List.of();
  }

  @Override
  public List<JobReport> jobs(String user) {
    statement.requirePresent("access to jobs");
    return jobControl.reports(statement.privileges(), user);
  }

  @Override
  public List<JobListing.Destination> destinations() {
    return jobControl.runners().destinations();
  }

  @Override
  public List<AdvisoryLockStore.Granted> advisoryLocks(
      Predicate<AdvisoryLockStore.Granted> wanted) {
    return storage.readSnapshot(snapshot -> AdvisoryLockStore.granted(snapshot, wanted));
  }

  @Override
  public List<Integer> colocationShards() {
    return storage.placement().colocationShards();
  }
}
