package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.SharedMetadataLocks;
import io.halcyon.sql.engine.lock.TableLockMode;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins and ends the attempts of a session's transaction, and passes from each to the next what
/// outlasts a conflict: the row locks, with the transaction's age, the shared locks of `LOCK
/// TABLE`, and the row version (docs/internals/replay.md#locks). Owned by the session's thread.
public final class Attempts {
  private record Restarted(
      StorageTransaction storage, @Nullable SharedMetadataLocks tableLocks, TransactionMode mode) {}

  // The holder of the locks between two attempts.
  private @Nullable Restarted restarted;
  // Whether the current attempt holds the locks of an earlier one.
  private boolean inherited;
  private boolean explicitLocks;
  // Whether an attempt has run `LOCK TABLE`.
  private boolean lockedTables;
  private boolean committing;
  // Whether a commit has failed with the locks intact. The client relies on them no longer.
  private boolean replayingCommit;
  private int rowVersion = RowVersions.NONE;

  /// Begins the first or a later attempt.
  public EngineTransaction begin(
      TransactionFactory transactions,
      int database,
      TransactionOptions options,
      TemporaryTables temporary,
      Supplier<LockWaitTimeout> timeout) {
    Restarted previous = restarted;
    inherited = previous != null && previous.mode().hasSameSnapshotRules(options.mode());
    EngineTransaction transaction;
    if (previous != null && inherited) {
      restarted = null;
      transaction =
          transactions.beginAgain(
              previous.storage(), previous.tableLocks(), database, options, temporary, timeout);
    } else {
      // The new transaction would wait for these locks.
      releaseLocks();
      transaction = transactions.begin(database, options, temporary, timeout);
    }
    transaction.reuseRowVersion(rowVersion);
    // Its change recorder must start from the catalog and the cluster version as they are now.
    var _ = transaction.tableModifier();
    return transaction;
  }

  /// Ends an attempt that has read nothing, so that another can take its place.
  public void discard(EngineTransaction transaction) {
    if (inherited) {
      var _ = endAttempt(transaction, true);
    } else {
      transaction.end();
    }
  }

  /// Records that the client has asked for the commit.
  public void onCommit() {
    committing = true;
  }

  /// Returns whether the client has asked for the commit.
  public boolean isCommitting() {
    return committing;
  }

  /// Returns whether the current attempt has begun after a failed commit.
  public boolean isReplayingCommit() {
    return replayingCommit;
  }

  /// Ends an attempt after a conflict.
  ///
  /// @param keepLocks false if the next attempt may wait for a transaction that waits for them
  /// @return as {@link io.halcyon.sql.statement.TransactionControl#restart}
  public boolean restart(@Nullable EngineTransaction transaction, boolean keepLocks) {
    if (transaction == null) {
      return true;
    }
    rowVersion = transaction.assignedRowVersion();
    explicitLocks |= transaction.explicitLocks().any();
    boolean lost = explicitLocks && transaction.storage().hasLostLocks();
    replayingCommit |= committing && !lost;
    boolean kept = endAttempt(transaction, keepLocks);
    return !explicitLocks || replayingCommit || kept;
  }

  /// Returns whether the locks are kept. A transaction with DDL keeps none: it may hold the lock of
  /// the whole catalog, for which all other DDL would wait. The same goes for an exclusive table
  /// lock.
  private boolean endAttempt(EngineTransaction transaction, boolean keepLocks) {
    inherited = false;
    TableLockMode tableLock = transaction.explicitLocks().strongestTableLock();
    lockedTables |= tableLock != null;
    boolean exclusive =
        transaction.edit().hasChanges() || (tableLock != null && tableLock.isExclusive());
    try {
      StorageTransaction next = keepLocks && !exclusive ? transaction.storage().restart() : null;
      if (next != null) {
        restarted =
            new Restarted(
                next,
                lockedTables ? transaction.schemaBound().passOnSharedLocks() : null,
                transaction.mode());
      }
      return next != null;
    } finally {
      transaction.end();
    }
  }

  /// Ends the transaction, rolling it back unless it has committed.
  ///
  /// @param transaction its current attempt, if that has begun
  public void end(@Nullable EngineTransaction transaction) {
    inherited = false;
    explicitLocks = false;
    lockedTables = false;
    committing = false;
    replayingCommit = false;
    rowVersion = RowVersions.NONE;
    try {
      releaseLocks();
    } finally {
      if (transaction != null) {
        transaction.end();
      }
    }
  }

  private void releaseLocks() {
    Restarted previous = restarted;
    restarted = null;
    if (previous != null) {
      if (previous.tableLocks() != null) {
        previous.tableLocks().close();
      }
      previous.storage().rollback();
    }
  }
}
