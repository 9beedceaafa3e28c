package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides which rows a transaction locks before it modifies them. The commit validates the rows
/// that were not locked. Owned by the session's thread.
public final class DmlLockPolicy {
  /// Under `READ COMMITTED`, a transaction locks whatever it modifies until it holds this many
  /// locks, which use the leaders' memory.
  public static final int LOCKS_MAX = 250_000;

  /// It takes this many further locks on rows that other transactions have changed.
  private static final int CHANGED_LOCKS_MAX = 50_000;

  /// At the other levels, a transaction locks the keys that it inserts until it holds this many
  /// locks.
  private static final int INSERT_LOCKS_MAX = 25_000;

  /// Otherwise, a lookup of more keys than this takes no locks.
  private static final int LOOKUP_KEYS_MAX = 1_000;

  /// Otherwise, a search locks no more rows than this.
  static final int SEARCH_ROWS_MAX = 10_000;

  /// Otherwise, a statement that has modified more rows than this stops locking.
  private static final int MODIFIED_ROWS_MAX = 100_000;

  private final TransactionTables transaction;

  // Whether point lookups by primary key lock their rows, and inserts their unique keys.
  private boolean locksPointLookups;
  // Whether rows that a scan finds are locked, and all lookups of unique keys. Under READ COMMITTED
  // these locks let a statement continue from versions that were committed after its snapshot.
  private boolean locksScannedRows;
  private boolean locksAllRows;
  private final boolean explicit;
  private final boolean readCommitted;
  // Whether unique keys are few enough to be locked while {@link #withConsistentLocking} runs; null
  // otherwise.
  private @Nullable Boolean consistentlyFew;

  /// An explicit transaction locks all rows that it modifies. So does a retry, which could
  /// otherwise fail for as long as other transactions contend for them.
  DmlLockPolicy(TransactionTables transaction, TransactionOptions options) {
    this.transaction = transaction;
    explicit = options.isExplicit();
    readCommitted = options.hasSnapshotPerStatement();
    locksPointLookups = explicit || options.retry();
    locksScannedRows = options.retry() || (explicit && readCommitted);
  }

  private boolean isLarge() {
    return transaction.rowsModifiedByStatement() > MODIFIED_ROWS_MAX && !locksAnyNumber();
  }

  private boolean locksAnyNumber() {
    return readCommitted && transaction.storage().lockCount() < LOCKS_MAX;
  }

  private boolean areFew(int keys) {
    return consistentlyFew != null
        ? consistentlyFew
        : locksAnyNumber() || (keys <= LOOKUP_KEYS_MAX && !isLarge());
  }

  /// Returns whether a search for rows to modify locks more of them after `locked` rows.
  boolean locksMoreRows(int locked) {
    return locked < SEARCH_ROWS_MAX || locksAnyNumber();
  }

  /// Returns whether a scan that locks no more rows still locks those that have changed. Another
  /// part of the statement may have read such a row without a lock; see {@link #lockingAllRows}.
  boolean locksChangedRows() {
    return readCommitted
        && !transaction.isInMultiPartStatement()
        && transaction.storage().lockCount() < LOCKS_MAX + CHANGED_LOCKS_MAX;
  }

  public boolean readCommitted() {
    return readCommitted;
  }

  /// Locks rows from now on as they are reached, like an explicit transaction.
  public void lockEagerly() {
    locksPointLookups = true;
    locksScannedRows |= readCommitted;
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
    Boolean before = consistentlyFew;
    consistentlyFew = null;
    consistentlyFew = areFew(rows);
    try {
      work.run();
    } finally {
      consistentlyFew = before;
    }
  }

  /// Returns the lock for a lookup of `count` keys in a unique index; null if the keys are not
  /// locked.
  public @Nullable RowLock lockForUniqueKeys(int count) {
    return locksAllRows || (locksScannedRows && areFew(count)) ? RowLock.CHANGE : null;
  }

  /// Returns whether `count` unique keys of a table are locked before they are inserted.
  public boolean locksInsertedKeys(TableDescriptor table, int count) {
    boolean locks =
        readCommitted
            ? lockForUniqueKeys(count) != null
            : locksPointLookups && transaction.storage().lockCount() < INSERT_LOCKS_MAX;
    return locks && transaction.isStorageShared(table);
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
                || (locksPointLookups && points <= LOOKUP_KEYS_MAX && !isLarge()));
    return locked ? lock : null;
  }

  /// Returns the lock that a lookup of one row by its key alone tries to take before it reads; null
  /// if there is none. Only `READ COMMITTED` needs that, because it cannot lock as it reads.
  @Nullable RowLock lockBeforeRead(RowLock lock) {
    return readCommitted && lock.strength() != LockStrength.KEY_SHARE ? lockAfterRead(lock) : null;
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
