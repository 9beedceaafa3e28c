package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Makes a write of a cached table a change of its version, like `LOCK TABLE … IN EXCLUSIVE MODE`
/// (docs/internals/cached-tables.md#writes). Owned by the session's thread.
public final class CachedTableWrites {
  private final EngineTransaction transaction;
  private final Set<Integer> written = new HashSet<>();

  CachedTableWrites(EngineTransaction transaction) {
    this.transaction = transaction;
  }

  /// Takes the writers' lock of the tables that a statement is about to write, and switches to the
  /// catalog that their previous writer has left. Otherwise that writer's commit would fail this
  /// transaction.
  ///
  /// @param tables the ids of cached tables
  /// @return whether the catalog has changed
  public static boolean lockUpFront(EngineTransaction transaction, List<Integer> tables) {
    if (tables.isEmpty()
        || transaction.mode().readOnly()
        || transaction.statementStack().isSnapshotPinned()) {
      return false;
    }
    long version = transaction.snapshot().version();
    transaction.ddlLocks().lockTables(tables, true, transaction.timeout(), () -> {});
    var _ = transaction.catalog().switchToLatest();
    return transaction.snapshot().version() != version;
  }

  /// Takes the writers' lock of a table in the middle of a statement; see {@link
  /// CachedTable.TableLock}.
  void lock(TableDescriptor table, LockWait policy, boolean writes) {
    if (written.contains(table.id())) {
      return;
    }
    if (writes) {
      transaction.catalog().registerWrite(table.id());
    }
    LockWaitTimeout timeout = transaction.timeout();
    transaction
        .ddlLocks()
        .lockWritersInStatement(table.id(), policy == LockWait.NOWAIT ? timeout.noWait() : timeout);
    if (writes) {
      written.add(table.id());
    }
  }

  Set<Integer> written() {
    return Set.copyOf(written);
  }

  /// Forgets the writes that a rollback to a savepoint has undone.
  ///
  /// @param kept what {@link #written} returned at the savepoint
  void rollbackTo(Set<Integer> kept) {
    written.retainAll(kept);
  }

  /// Before the commit, gives each cached table that the transaction has written a new version.
  void raiseVersions() {
    for (int id : written) {
      if (transaction.snapshot().find(id) instanceof TableDescriptor table) {
        transaction.edit().put(table.next());
        transaction.catalogChanged();
      }
    }
  }
}
