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
import io.halcyon.sql.storage.TransactionMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// Decides which shared metadata locks a statement takes
/// (docs/internals/catalog-and-ddl.md#metadata-locks). Owned by the session's thread.
public final class DmlLocks {
  private final EngineTransaction transaction;
  private final SchemaBoundTransaction storage;
  private final ExclusiveMetadataLocks exclusiveLocks;
  private final CatalogCache catalogs;

  DmlLocks(
      EngineTransaction transaction,
      SchemaBoundTransaction storage,
      ExclusiveMetadataLocks exclusiveLocks,
      CatalogCache catalogs) {
    this.transaction = transaction;
    this.storage = storage;
    this.exclusiveLocks = exclusiveLocks;
    this.catalogs = catalogs;
  }

  /// Takes shared metadata locks on the tables that a statement is about to use. Waits for DDL in
  /// progress on them; later DDL waits until the transaction ends.
  ///
  /// @param written the subset that the statement may write
  /// @param hidesTables whether it may use other tables without being able to switch catalogs
  /// @return false if a table has changed, in which case the transaction has switched to a newer
  ///   catalog
  /// @throws io.halcyon.sql.error.SqlError 40001 if it cannot switch
  public boolean lockTables(
      Collection<Integer> ids, Collection<Integer> written, boolean hidesTables, boolean nowait) {
    // A transaction whose snapshot is pinned cannot switch catalogs.
    boolean pinned = transaction.statementStack().isSnapshotPinned();
    boolean proceeds =
        exclusiveLocks.isHeldForRetry() || pinned || acquire(ids, written, hidesTables, nowait);
    // Not earlier: a reader may have waited for a table's move in order to write it.
    if (proceeds) {
      storage.dependencies().finishedReads().declare(written, hidesTables || pinned);
    }
    return proceeds;
  }

  private boolean acquire(
      Collection<Integer> ids, Collection<Integer> written, boolean hidesTables, boolean nowait) {
    CatalogSnapshot seen = transaction.catalog().committed();
    boolean readOnly = transaction.mode().readOnly();
    if (transaction.staysReadOnly() && !transaction.hasSnapshotPerStatement()) {
      return takeSnapshotBeforeMoves();
    }
    List<Integer> shared = readOnly ? List.of() : Lists.filter(ids, id -> isShared(seen, id));
    List<Integer> wanted = new ArrayList<>(shared);
    wanted.addAll(MetadataLocks.writerLocks(Lists.filter(shared, written::contains)));
    int database = seen.database().id();
    wanted.addAll(storage.dependencies().roles().accessIds(shared, database));
    boolean exclusive = exclusiveLocks.mayBeHeld();
    if (exclusive) {
      wanted.removeIf(lockId -> exclusiveLocks.holds(List.of(lockId)));
    }
    boolean repeatable = transaction.mode().isolation() == TransactionMode.Isolation.SNAPSHOT;
    wanted.addAll(MetadataLocks.databaseLocks(database, hidesTables || repeatable));
    LockWaitTimeout timeout = nowait ? transaction.timeout().noWait() : transaction.timeout();
    if (!storage.lockTablesShared(wanted, timeout, exclusive)) {
      return true;
    }
    CatalogSnapshot newest = catalogs.current();
    // A reader finds a moved table's old rows at its snapshot, which it may be unable to advance.
    boolean keepsSnapshot =
        !transaction.hasSnapshotPerStatement() && written.isEmpty() && storage.hasOnlyRead();
    // Functions and later statements may use the moved table, when the snapshot cannot advance.
    if (!keepsSnapshot
        && (hidesTables || transaction.isRestartable() || transaction.hasSnapshotPerStatement())
        && hasMovedTable(seen, newest)) {
      transaction.catalog().advanceSnapshot();
      if (transaction.catalog().switchToLatest()) {
        return false;
      }
    }
    for (int id : shared) {
      if (!(keepsSnapshot && FinishedReads.hasMoved(id, seen, newest))
          && !storage
              .dependencies()
              .isUsable(
                  id, written.contains(id) && !toleratesWrites(seen.table(id)), seen, newest)) {
        transaction.catalog().advanceSnapshot();
        if (seen.sameTable(id, storage.latest().snapshot())) {
          throw SchemaConflicts.changedMeanwhile(seen.table(id));
        }
        return !transaction.catalog().switchToLatest();
      }
    }
    RoleDescriptor revoked =
        storage.dependencies().roles().revokedFrom(shared, database, seen, newest);
    if (revoked != null && !transaction.catalog().refresh()) {
      throw SchemaConflicts.revokedMeanwhile(revoked);
    }
    return revoked == null;
  }

  /// A snapshot that cannot advance still serves the foreign key checks against a cached table that
  /// another transaction has written. They lock rows, as for any table.
  private boolean toleratesWrites(TableDescriptor table) {
    return table.cached()
        && transaction.mode().isolation() == TransactionMode.Isolation.SNAPSHOT
        && !transaction.isRestartable()
        && !exclusiveLocks.holds(MetadataLocks.writerLocks(List.of(table.id())));
  }

  /// Like {@link #lockTables}, for a table and all tables that its foreign keys reach.
  public boolean lockForWrite(TableDescriptor table) {
    if (table.cached() && CachedTableWrites.lockUpFront(transaction, List.of(table.id()))) {
      return false;
    }
    Set<Integer> reached = transaction.snapshot().reachedFrom(table.id());
    // Defaults and triggers may call functions.
    return lockTables(reached, reached, !transaction.snapshot().routines().isEmpty(), false);
  }

  private boolean takeSnapshotBeforeMoves() {
    if (!storage.isLeaseUnconfirmed()) {
      return true;
    }
    storage.deferMovesUntilSnapshot();
    return !transaction.catalog().switchToLatest();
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
