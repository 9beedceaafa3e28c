package io.halcyon.sql.engine.transaction;

import static io.halcyon.sql.engine.transaction.SchemaBoundTransaction.isShared;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.TableLockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The locks that a transaction's client has asked for, by `LOCK TABLE` or by a locking clause.
/// Owned by the session's thread.
public final class ExplicitLocks {
  private final EngineTransaction transaction;
  private final List<Exclusion> exclusions = new ArrayList<>();
  private int tableLockCount;
  private boolean any;
  private @Nullable TableLockMode strongestTableLock;

  /// The rows of a table that no other transaction may have written since a timestamp.
  private record Exclusion(int table, KeyRange rows, long since) {}

  ExplicitLocks(EngineTransaction transaction) {
    this.transaction = transaction;
  }

  boolean any() {
    return any;
  }

  @Nullable TableLockMode strongestTableLock() {
    return strongestTableLock;
  }

  /// Records a locking clause.
  ///
  /// @throws io.halcyon.sql.error.SqlError 25006 if the transaction is read-only
  void onLockingClause(LockStrength strength) {
    WriteAccess.require(transaction.mode(), "SELECT FOR " + strength.words());
    any = true;
  }

  /// Records a `LOCK TABLE`.
  public void onLockTable(TableLockMode lockMode) {
    tableLockCount++;
    any = true;
    if (strongestTableLock == null || lockMode.compareTo(strongestTableLock) > 0) {
      strongestTableLock = lockMode;
    }
  }

  /// Runs `LOCK TABLE` in an exclusive mode. A mode that blocks writers is a schema change that
  /// leaves the tables unchanged (docs/internals/catalog-and-ddl.md#metadata-locks). If the
  /// metadata locks are lost or released, this transaction fails if another has written meanwhile;
  /// otherwise the later writers fail.
  public void lockTablesExclusive(List<Integer> ids, TableLockMode lockMode, boolean nowait) {
    TransactionCatalog catalog = transaction.catalog();
    LockWaitTimeout limit = nowait ? transaction.timeout().noWait() : transaction.timeout();
    if (lockMode == TableLockMode.BLOCK_DDL) {
      var _ =
          transaction.ddlLocks().serializer().lockUpFront(DdlSerializer.ofDefinitions(ids), limit);
    } else {
      transaction
          .ddlLocks()
          .lockTables(ids, lockMode == TableLockMode.BLOCK_WRITERS, limit, () -> {});
      var _ = catalog.switchToLatest();
    }
    // Revocations wait for these locks.
    var _ = transaction.dmlLocks().lockTables(ids, List.of(), true, nowait);
    if (lockMode == TableLockMode.BLOCK_DDL) {
      return;
    }
    catalog.beginEdits();
    long since = transaction.now();
    for (int id : Lists.filter(ids, each -> isShared(catalog.committed(), each))) {
      exclusions.add(new Exclusion(id, catalog.layout(id).range(), since));
      catalog.edit().put(catalog.snapshot().table(id).next());
    }
    catalog.onEdited();
  }

  /// Returns the number of `LOCK TABLE` statements so far.
  int tableLockCount() {
    return tableLockCount;
  }

  int exclusionCount() {
    return exclusions.size();
  }

  /// Lets other transactions write the tables that were locked after the first `count`.
  void dropExclusionsAfter(int count) {
    exclusions.subList(count, exclusions.size()).clear();
  }

  /// Makes the commit fail if a locked table has been written all the same.
  void beforeCommit() {
    for (Exclusion each : exclusions) {
      transaction.catalog().registerWrite(each.table());
      transaction.storage().assumeUnchanged(each.rows(), each.since());
    }
  }
}
