package io.halcyon.sql.table;

import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.access.TableAccess.RowLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Which rows a transaction locks before it changes them. The others are checked by its commit.
/// Owned by the session's thread.
public final class ChangeLocks {
  /// More keys than this at once are not locked.
  private static final int NAMED_MAX = 1_000;

  private static final RowLock WITHOUT_BOUND =
      new RowLock(RowLock.CHANGE.strength(), RowLock.CHANGE.policy(), false);

  private boolean named;
  private boolean found;
  private boolean all;
  // Whose keys are treated alike at the moment; 0 if none are.
  private int rowsAlike;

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
    rowsAlike = rows;
    try {
      work.run();
    } finally {
      rowsAlike = before;
    }
  }

  /// Returns how keys are locked that are looked for in a unique index; null if they are not.
  @Nullable RowLock ofKeys(int count) {
    return all || (found && (rowsAlike > 0 ? rowsAlike : count) <= NAMED_MAX)
        ? RowLock.CHANGE
        : null;
  }

  /// Returns how points are locked when they are read.
  @Nullable RowLock ofPoints(@Nullable RowLock lock, int points) {
    boolean locked = lock != null && (!lock.namedOnly() || all || (named && points <= NAMED_MAX));
    return locked ? lock : null;
  }

  /// Returns an access with the lock of the rows that it finds.
  TableAccess ofFound(TableAccess access) {
    RowLock lock = access.lock();
    return lock == null || !lock.namedOnly() || (found && !all)
        ? access
        : new TableAccess(
            access.relation(),
            access.columns(),
            access.conditions(),
            access.rowsMax(),
            all ? WITHOUT_BOUND : null);
  }

  /// Returns whether keys are locked that are looked for in a unique index, if they are few.
  public boolean locksKeys() {
    return ofKeys(1) != null;
  }
}
