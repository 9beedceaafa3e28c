package io.halcyon.sql.engine.transaction;

import static io.halcyon.sql.engine.transaction.SchemaBoundTransaction.isShared;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.ExclusiveMetadataLocks;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MetadataLocks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Decides which shared metadata locks a statement takes
/// (docs/internals/catalog-and-ddl.md#metadata-locks). Owned by the session's thread.
record DmlLocks(
    EngineTransaction transaction,
    SchemaBoundTransaction storage,
    ExclusiveMetadataLocks exclusiveLocks,
    CatalogCache catalogs) {

  /// See {@link EngineTransaction#lockTablesShared}.
  ///
  /// @param seen the committed catalog that the statement was bound against
  boolean lockTables(
      CatalogSnapshot seen, Collection<Integer> ids, Collection<Integer> written, boolean nowait) {
    // A transaction whose snapshot is pinned cannot switch catalogs.
    if (exclusiveLocks.isHeldForRetry() || transaction.statementStack().isSnapshotPinned()) {
      return true;
    }
    boolean readOnly = transaction.mode().readOnly();
    if (transaction.staysReadOnly() && !transaction.hasSnapshotPerStatement()) {
      return takeSnapshotBeforeMoves();
    }
    List<Integer> shared = readOnly ? List.of() : Lists.filter(ids, id -> isShared(seen, id));
    List<Integer> wanted = new ArrayList<>(shared);
    wanted.addAll(MetadataLocks.writerLocks(Lists.filter(shared, written::contains)));
    int database = seen.database().id();
    wanted.addAll(storage.roles().accessIds(shared, database));
    boolean exclusive = exclusiveLocks.mayBeHeld();
    if (exclusive) {
      wanted.removeIf(lockId -> exclusiveLocks.holds(List.of(lockId)));
    }
    wanted.add(MetadataLocks.databaseLock(database));
    LockWaitTimeout timeout = nowait ? transaction.timeout().noWait() : transaction.timeout();
    if (!storage.lockTablesShared(wanted, timeout, exclusive)) {
      return true;
    }
    CatalogSnapshot newest = catalogs.current();
    // Later statements may use the moved table, when the snapshot can no longer advance.
    if (hasMovedTable(seen, newest)) {
      transaction.advanceSnapshot();
      if (transaction.switchToLatestCatalog()) {
        return false;
      }
    }
    for (int id : shared) {
      if (!storage.isUsable(id, written.contains(id), seen, newest)) {
        transaction.advanceSnapshot();
        if (seen.sameTable(id, storage.latest().snapshot())) {
          throw SchemaConflicts.changedMeanwhile(seen.table(id));
        }
        return !transaction.switchToLatestCatalog();
      }
    }
    RoleDescriptor revoked = storage.roles().revokedFrom(shared, database, seen, newest);
    if (revoked != null && !transaction.refreshCatalog()) {
      throw SchemaConflicts.revokedMeanwhile(revoked);
    }
    return revoked == null;
  }

  private boolean takeSnapshotBeforeMoves() {
    if (!storage.isLeaseUnconfirmed()) {
      return true;
    }
    storage.deferMovesUntilSnapshot();
    return !transaction.switchToLatestCatalog();
  }

  private static boolean hasMovedTable(CatalogSnapshot seen, CatalogSnapshot newest) {
    return seen.version() != newest.version()
        && Lists.any(
            newest.changedIds(seen),
            id ->
                seen.find(id) instanceof TableDescriptor old
                    && newest.find(id) instanceof TableDescriptor table
                    && table.isMoveOf(old)
                    && seen.databaseOf(old) == seen.database().id());
  }
}
