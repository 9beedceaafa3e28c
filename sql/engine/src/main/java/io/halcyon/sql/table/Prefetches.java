package io.halcyon.sql.table;

import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.StorageTransaction.KeyLock;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the storage which keys DML is about to read and lock, so that they take one round trip
/// together. Owned by the session's thread.
public final class Prefetches {
  /// With more rows than this, a statement's round trips do not matter.
  static final int ROWS_MAX = 256;

  private final StorageTransaction transaction;
  private final ChangeLocks locks;
  private final Isolation isolation;
  private @Nullable Supplier<List<byte[]>> parents;
  private int batchedStatements;
  private boolean locked;

  Prefetches(StorageTransaction transaction, ChangeLocks locks, Isolation isolation) {
    this.transaction = transaction;
    this.locks = locks;
    this.isolation = isolation;
  }

  /// Prefetches the rows of the next statements, if they name them by their primary keys.
  ///
  /// @param runs with the parameters of each statement
  public void ofBatch(BoundChange change, TableLayout layout, List<EvaluationContext> runs) {
    IndexMatch match = NamedRow.match(layout, change.source());
    if (match == null) {
      return;
    }
    List<byte[]> keys = new ArrayList<>();
    try {
      runs.forEach(run -> KeyRanges.of(match, run).ranges().forEach(key -> keys.add(key.start())));
    } catch (SqlError _) {
      // That statement fails in the same way when it runs, and ends the batch.
    }
    RowLock lock = change instanceof BoundChange.Delete ? RowLock.REMOVAL : RowLock.CHANGE;
    batchedStatements = runs.size();
    fetch(keys, locks.ofPoints(lock, 1) == null ? locks.ofFound(lock) : lock, List.of());
  }

  /// Runs a write whose check of unique keys also fetches the rows that it refers to.
  ///
  /// @param parentKeys their primary keys
  void withParents(Supplier<List<byte[]>> parentKeys, Runnable write) {
    parents = parentKeys;
    try {
      write.run();
    } finally {
      parents = null;
    }
  }

  /// Keys of unique indexes are about to be read.
  void beforeRead(List<byte[]> keys, @Nullable RowLock lock) {
    List<byte[]> referenced = parents == null ? List.of() : parents.get();
    parents = null;
    if (!referenced.isEmpty()) {
      fetch(keys, lock, referenced);
    }
  }

  /// Rows of several tables are about to be locked for foreign keys.
  void ofParents(List<byte[]> keys) {
    fetch(List.of(), null, keys);
  }

  private void fetch(List<byte[]> keys, @Nullable RowLock lock, List<byte[]> referenced) {
    List<byte[]> reads = new ArrayList<>(lock == null ? keys : List.of());
    List<KeyLock> wanted = new ArrayList<>();
    if (lock != null) {
      keys.forEach(key -> wanted.add(new KeyLock(key, lock.strength())));
    }
    referenced.forEach(key -> wanted.add(new KeyLock(key, LockStrength.KEY_SHARE)));
    if (isolation == Isolation.SNAPSHOT) {
      reads.addAll(referenced);
    }
    locked |= !wanted.isEmpty();
    transaction.prefetch(reads, wanted);
  }

  /// Releases what no statement will ask for any more.
  void statementEnded() {
    batchedStatements = Math.max(0, batchedStatements - 1);
    if (locked && batchedStatements == 0) {
      locked = false;
      transaction.endPrefetch();
    }
  }

  /// A rollback to a savepoint has ended the batch, and released its locks.
  public void rolledBack() {
    batchedStatements = 0;
  }
}
