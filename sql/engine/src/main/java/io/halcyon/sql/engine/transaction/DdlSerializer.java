package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.store.CatalogItem;
import io.halcyon.sql.catalog.store.Footprint;
import io.halcyon.sql.catalog.store.Footprints;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.lock.DeadlockWatch;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.ObjectLocks;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Orders a transaction's DDL after related DDL of other transactions, so that it waits instead of
/// failing at its commit (docs/internals/catalog-and-ddl.md#concurrent-ddl). Owned by the session's
/// thread.
public final class DdlSerializer {
  /// No client can name it.
  static final String SAVEPOINT = "\0ddl";

  /// Each run keeps its locks, so only DDL that takes none can cause many.
  private static final int RUNS_MAX = 16;

  private final EngineTransaction transaction;
  private final CatalogCache catalogs;
  private final ObjectLocks locks;
  // The footprint of the commits from the transaction's catalog version up to `comparedTo`.
  private Footprint concurrent = new Footprint();
  private long comparedFrom = -1;
  private @Nullable CatalogSnapshot comparedTo;

  DdlSerializer(EngineTransaction transaction, CatalogCache catalogs, ObjectLocks locks) {
    this.transaction = transaction;
    this.catalogs = catalogs;
    this.locks = locks;
  }

  /// Runs a statement's catalog edits and locks their footprint. If related DDL has committed, it
  /// undoes the edits and runs them again on the newest catalog.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the transaction cannot switch to that catalog
  public <R> R run(Supplier<R> edits) {
    for (int runs = 1; ; runs++) {
      transaction.savepoint(SAVEPOINT);
      R result = edits.get();
      Footprint footprint = transaction.edit().endStep();
      if (!lock(footprint, transaction.timeout()) || !isOutdated(footprint)) {
        transaction.release(SAVEPOINT);
        return result;
      }
      CatalogSnapshot edited = transaction.snapshot();
      transaction.rollbackTo(SAVEPOINT);
      transaction.release(SAVEPOINT);
      if (runs == RUNS_MAX || !transaction.catalog().refresh()) {
        CatalogSnapshot base = transaction.catalog().stored();
        footprint.requireIndependentOf(concurrent, List.of(edited, base));
        throw SchemaConflicts.changedMeanwhile();
      }
    }
  }

  /// Before a statement runs, locks items that it is known to need.
  ///
  /// @return whether related DDL had committed, and the transaction has switched to its catalog
  public boolean lockUpFront(Footprint footprint, LockWaitTimeout timeout) {
    return lock(footprint, timeout) && isOutdated(footprint) && transaction.catalog().refresh();
  }

  /// Returns the footprint of redefining some tables.
  public static Footprint ofDefinitions(Collection<Integer> tables) {
    Footprint footprint = new Footprint();
    tables.forEach(table -> footprint.write(new CatalogItem(CatalogItem.Kind.DEFINITION, table)));
    return footprint;
  }

  /// Locks the footprint of the edits that were made outside {@link #run}.
  public void lockLatestEdits() {
    var _ = lock(transaction.edit().endStep(), transaction.timeout());
  }

  /// Locks the items that other transactions can know, and returns whether any lock is new.
  boolean lock(Footprint footprint, LockWaitTimeout timeout) {
    CatalogSnapshot stored = transaction.catalog().stored().whole();
    Runnable checkTimeout = timeout.startWait();
    DeadlockWatch watch = timeout.watchForDeadlock();
    return locks.acquire(
        footprint.filter(item ->
            Math.abs(item.id()) < CatalogSnapshot.FIRST_USER_ID
                || stored.find(Math.abs(item.id())) != null),
        () -> {
          checkTimeout.run();
          transaction.storage().keepAlive();
          if (watch.isExact() || locks.holdsAny()) {
            watch.failIfDue();
          }
        });
  }

  private boolean isOutdated(Footprint footprint) {
    CatalogSnapshot base = transaction.catalog().stored();
    CatalogSnapshot newest = catalogs.current();
    if (newest.version() == base.version()) {
      return false;
    }
    if (comparedTo == null || comparedFrom != base.version()) {
      concurrent = new Footprint();
      comparedFrom = base.version();
      comparedTo = base;
    }
    concurrent.addAll(Footprints.ofCommitted(comparedTo, newest));
    comparedTo = newest;
    if (footprint.conflictWith(concurrent) != null) {
      // A later commit may have undone the change.
      concurrent = Footprints.ofCommitted(base, newest);
    }
    return footprint.conflictWith(concurrent) != null;
  }

  /// Releases the locks until the next call that takes any.
  void suspend() {
    locks.suspend();
  }

  void savepoint(String name) {
    if (!name.equals(SAVEPOINT)) {
      locks.savepoint(name);
    }
  }

  void rollbackTo(String name) {
    if (!name.equals(SAVEPOINT)) {
      locks.rollbackTo(name);
    }
  }

  void release(String name) {
    if (!name.equals(SAVEPOINT)) {
      locks.release(name);
    }
  }

  void close() {
    locks.close();
  }
}
