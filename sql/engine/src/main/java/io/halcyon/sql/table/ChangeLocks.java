package io.halcyon.sql.table;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which rows a transaction locks before it changes them. The others are checked by its commit.
/// Owned by the session's thread.
public final class ChangeLocks {
  /// More keys than this at once are not locked.
  private static final int NAMED_MAX = 1_000;

  /// A statement that has changed so many rows locks no more: locks are in a leader's memory.
  private static final int CHANGED_MAX = 100_000;

  private LongSupplier changedRows = () -> 0;
  private boolean named;
  private boolean found;
  private boolean all;
  private boolean explicit;
  private boolean readCommitted;
  // Whose keys are treated alike at the moment; 0 if none are.
  private int rowsAlike;

  /// Says what kind of transaction it is. An explicit one locks all rows that it changes.
  public void ofTransaction(boolean isExplicit, boolean isReadCommitted) {
    explicit = isExplicit;
    readCommitted = isReadCommitted;
  }

  /// Sets what tells how many rows the statement under way has changed.
  void changedRows(LongSupplier count) {
    changedRows = count;
  }

  private boolean isLarge() {
    return changedRows.getAsLong() > CHANGED_MAX;
  }

  boolean readCommitted() {
    return readCommitted;
  }

  /// Sets whether rows are locked that are named by their key.
  public void lockNamed(boolean locks) {
    named = locks;
  }

  /// Sets whether rows that are found by a search are locked, and keys that must be free before
  /// they are taken. Where each statement has its own snapshot, that is what lets it go on from
  /// what others have changed since.
  public void lockFound(boolean locks) {
    found = locks;
  }

  /// Does work whose rows are locked however many they are. Where each statement has its own
  /// snapshot, the write of a locked row is taken to go by what the lock has shown: so a statement
  /// whose subquery locks must not change a row as it is in the snapshot.
  public <R> R ofAll(Supplier<R> work) {
    boolean before = all;
    all = true;
    try {
      return work.get();
    } finally {
      all = before;
    }
  }

  /// Does work that looks for the keys of so many rows more than once, and must find them the same
  /// each time: all as they are when locked, or all as they are in the snapshot.
  public void alike(int rows, Runnable work) {
    int before = rowsAlike;
    rowsAlike = isLarge() ? Integer.MAX_VALUE : rows;
    try {
      work.run();
    } finally {
      rowsAlike = before;
    }
  }

  /// Returns how keys are locked that are looked for in a unique index; null if they are not.
  @Nullable RowLock ofKeys(int count) {
    boolean few = rowsAlike > 0 ? rowsAlike <= NAMED_MAX : count <= NAMED_MAX && !isLarge();
    return all || (found && few) ? RowLock.CHANGE : null;
  }

  /// Returns whether rows that are named by their keys can be locked and read in one step. Not
  /// under `READ COMMITTED`, whose snapshot is from before any wait.
  boolean locksOnRead(RowLock lock) {
    return !readCommitted && lock.strength() != LockStrength.KEY_SHARE;
  }

  /// Returns how points are locked when they are read; null if they are not.
  @Nullable RowLock ofPoints(@Nullable RowLock lock, int points) {
    boolean locked =
        lock != null
            && locksOnRead(lock)
            && (!lock.namedOnly() || (named && points <= NAMED_MAX && !isLarge()));
    return locked ? lock : null;
  }

  /// Returns how rows are locked after they were read; null if they are not.
  @Nullable RowLock ofFound(@Nullable RowLock lock) {
    if (lock == null || !lock.namedOnly()) {
      return lock;
    }
    if (all) {
      return new RowLock(lock.strength(), lock.policy(), false);
    }
    return (found || explicit) && !isLarge() ? lock : null;
  }

  /// Returns whether a lock has to wait until joins and conditions have left its row. An autocommit
  /// statement that runs again does not lose once more if it locks as it reads.
  boolean defers(RowLock lock) {
    return !lock.namedOnly() || (ofFound(lock) != null && (explicit || readCommitted));
  }

  /// Returns whether keys are locked that are looked for in a unique index, if they are few.
  public boolean locksKeys() {
    return ofKeys(1) != null;
  }
}
