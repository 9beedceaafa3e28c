package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides which rows a transaction locks before it modifies them. The commit validates the rows
/// that were not locked. Owned by the session's thread.
public final class DmlLockPolicy {
  /// A lookup of more keys than this takes no locks.
  private static final int LOCKED_KEYS_MAX = 1_000;

  /// A statement that has modified more rows than this stops locking, because locks use the
  /// leader's memory.
  private static final int MODIFIED_ROWS_MAX = 100_000;

  private LongSupplier changedRows = () -> 0;
  private boolean locksPointLookups;
  private boolean locksScannedRows;
  private boolean locksAllRows;
  private boolean explicit;
  private boolean readCommitted;
  // The row count that decides about locking while {@link #withConsistentLocking} runs; 0
  // otherwise.
  private int consistentRows;

  /// Sets the kind of transaction. An explicit transaction locks all rows that it modifies.
  public void setTransactionKind(boolean isExplicit, boolean isReadCommitted) {
    explicit = isExplicit;
    readCommitted = isReadCommitted;
  }

  /// Sets the supplier of the number of rows that the current statement has modified.
  public void setModifiedRowCount(LongSupplier count) {
    changedRows = count;
  }

  private boolean isLarge() {
    return changedRows.getAsLong() > MODIFIED_ROWS_MAX;
  }

  boolean readCommitted() {
    return readCommitted;
  }

  /// Sets whether point lookups by primary key lock their rows.
  public void setLockPointLookups(boolean locks) {
    locksPointLookups = locks;
  }

  /// Sets whether rows that a scan finds are locked, and whether unique keys are locked before they
  /// are inserted. Under `READ COMMITTED`, these locks let a statement continue from versions that
  /// were committed after its snapshot.
  public void setLockScannedRows(boolean locks) {
    locksScannedRows = locks;
  }

  /// Runs work that locks its rows regardless of their number. Under `READ COMMITTED`, a write to a
  /// locked row is assumed to be based on the version that the lock returned. A statement whose
  /// subquery takes locks must therefore not modify a row based on its snapshot version.
  public <R> R lockingAllRows(Supplier<R> work) {
    boolean before = locksAllRows;
    locksAllRows = true;
    try {
      return work.get();
    } finally {
      locksAllRows = before;
    }
  }

  /// Runs work that looks up the unique keys of `rows` rows more than once and needs the same
  /// result each time. Either all lookups lock and see the latest versions, or all read the
  /// snapshot.
  public void withConsistentLocking(int rows, Runnable work) {
    int before = consistentRows;
    consistentRows = isLarge() ? Integer.MAX_VALUE : rows;
    try {
      work.run();
    } finally {
      consistentRows = before;
    }
  }

  /// Returns the lock for a lookup of `count` keys in a unique index; null if the keys are not
  /// locked.
  public @Nullable RowLock lockForUniqueKeys(int count) {
    boolean few =
        consistentRows > 0
            ? consistentRows <= LOCKED_KEYS_MAX
            : count <= LOCKED_KEYS_MAX && !isLarge();
    return locksAllRows || (locksScannedRows && few) ? RowLock.CHANGE : null;
  }

  /// Returns whether a point lookup can lock and read its rows in one step. It cannot under `READ
  /// COMMITTED`, where the snapshot predates any lock wait.
  boolean locksOnRead(RowLock lock) {
    return !readCommitted && lock.strength() != LockStrength.KEY_SHARE;
  }

  /// Returns the lock that point lookups take as they read; null if they take none.
  public @Nullable RowLock lockForPoints(@Nullable RowLock lock, int points) {
    boolean locked =
        lock != null
            && locksOnRead(lock)
            && (!lock.namedOnly()
                || (locksPointLookups && points <= LOCKED_KEYS_MAX && !isLarge()));
    return locked ? lock : null;
  }

  /// Returns the lock to take on rows after they were read; null if none is taken.
  public @Nullable RowLock lockAfterRead(@Nullable RowLock lock) {
    if (lock == null || !lock.namedOnly()) {
      return lock;
    }
    if (locksAllRows) {
      return new RowLock(lock.strength(), lock.policy(), false);
    }
    return (locksScannedRows || explicit) && !isLarge() ? lock : null;
  }

  /// Returns whether locking is deferred until a row has passed all joins and predicates. A retried
  /// autocommit statement locks as it reads instead, which prevents a second serialization failure.
  boolean isDeferred(RowLock lock) {
    return !lock.namedOnly() || (lockAfterRead(lock) != null && (explicit || readCommitted));
  }

  /// Returns whether a small lookup in a unique index locks its keys.
  public boolean locksKeys() {
    return lockForUniqueKeys(1) != null;
  }
}
