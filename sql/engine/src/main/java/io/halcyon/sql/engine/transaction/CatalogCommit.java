package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.store.AffectedTables;
import io.halcyon.sql.catalog.store.CatalogSize;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.StatisticsStore;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.scan.TableCounts;
import java.time.Duration;
import java.util.List;

/// Commits a transaction that has changed the catalog
/// (docs/internals/catalog-and-ddl.md#metadata-locks). Owned by the session's thread.
record CatalogCommit(
    EngineTransaction transaction,
    ExclusiveMetadataLocks exclusiveLocks,
    TransactionResources resources) {

  /// Returns the commit timestamp.
  ///
  /// @param begunNanos when the transaction began, on the monotonic clock
  long run(long notAfter, long begunNanos) {
    StorageTransaction storage = transaction.storage();
    TransactionCatalog catalog = transaction.catalog();
    var _ = storage.validateReads(true);
    transaction.shadowStorage().publish(catalog.edit().snapshot(), storage);
    storage.endSnapshot();
    DdlLocks locks = transaction.ddlLocks();
    var _ = locks.serializer().lock(catalog.edit().footprint(), transaction.timeout());
    AffectedTables affected = catalog.edit().affected();
    // Before the locks, so that one fence serves both them and the commit.
    var _ = exclusiveLocks.barrier().cover(catalog.edit().classes(affected));
    locks.lockToCommit(affected);
    lockLatestVersion(Duration.ofNanos(resources.clock().monotonicNanos() - begunNanos));
    write();
    long createdMillis = resources.clock().millis();
    SchemaChangeBarrier barrier = exclusiveLocks.barrier();
    long at =
        transaction.mode().isolation() == TransactionMode.Isolation.SNAPSHOT
            ? barrier.commit(storage, notAfter)
            : barrier.commitAndRemoveFence(storage, notAfter);
    catalog.onCommitted();
    TableCounts.indexesCreated(
        catalog.committed(), catalog.snapshot(), resources.counters(), createdMillis);
    return at;
  }

  /// Waits for the catalog's leases, locks its version, and moves the edits to that version.
  private void lockLatestVersion(Duration age) {
    TransactionCatalog catalog = transaction.catalog();
    exclusiveLocks.barrier().fenceAndAwaitLeases(age);
    if (CatalogStore.lockVersion(transaction.storage()) != catalog.committed().version()) {
      catalog.advanceSnapshot();
      var _ = catalog.switchToLatest();
      // The edits may now affect more, and the fence may have expired while other DDL committed.
      var _ = exclusiveLocks.barrier().cover(catalog.edit().classes(catalog.edit().affected()));
      exclusiveLocks.barrier().fenceAndAwaitLeases(age);
    }
  }

  private void write() {
    StorageTransaction storage = transaction.storage();
    TransactionCatalog catalog = transaction.catalog();
    TableModifier modifier = transaction.tableModifier();
    StatisticsStore.removeOfMoved(storage, catalog.committed(), catalog.snapshot())
        .forEach(modifier.modifiedRows()::markFullyModified);
    // The lock can be lost, so the version is also read with validation.
    if (CatalogStore.version(storage) != catalog.committed().version()) {
      throw SchemaConflicts.changedMeanwhile();
    }
    CatalogSize.OF_HEAP.requireAtCommit(catalog.committed(), catalog.snapshot());
    catalog
        .edit()
        .write(
            storage,
            resources.cluster().clusterVersion(),
            table -> exclusiveLocks.holds(List.of(table)));
    modifier.changes().finish();
  }
}
