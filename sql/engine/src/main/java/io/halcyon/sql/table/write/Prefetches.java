package io.halcyon.sql.table.write;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.storage.LockHints;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.DmlLockPolicy;
import io.halcyon.sql.table.scan.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Announces to the storage layer the keys that DML is about to read and lock, so that they share
/// one round trip. Owned by the session's thread.
public final class Prefetches {
  /// Round trips are negligible for a statement with more rows than this.
  public static final int ROWS_MAX = 256;

  private final LockHints transaction;
  private final DmlLockPolicy locks;
  private final Isolation isolation;
  private @Nullable Supplier<List<byte[]>> parents;
  private int batchedStatements;
  private boolean locked;

  public Prefetches(LockHints transaction, DmlLockPolicy locks, Isolation isolation) {
    this.transaction = transaction;
    this.locks = locks;
    this.isolation = isolation;
  }

  /// Prefetches the rows of a batch of statements, if the statements identify them by primary key.
  ///
  /// @param runs one context with the parameters of each statement
  public void prefetchBatch(BoundDml dml, TableLayout layout, List<EvaluationContext> runs) {
    IndexMatch match = PrimaryKeyLookup.match(layout, dml.source());
    if (match == null || layout.table().temporary()) {
      return;
    }
    List<byte[]> keys = new ArrayList<>();
    try {
      runs.forEach(run -> KeyRanges.of(match, run).ranges().forEach(key -> keys.add(key.start())));
    } catch (SqlError _) {
      // That statement fails in the same way when it runs, and ends the batch.
    }
    RowLock lock = dml instanceof BoundDml.Delete ? RowLock.REMOVAL : RowLock.CHANGE;
    batchedStatements = runs.size();
    fetch(keys, locks.lockForPoints(lock, 1) == null ? locks.lockAfterRead(lock) : lock, List.of());
  }

  /// Runs a write whose uniqueness check also prefetches the parent rows of its foreign keys.
  ///
  /// @param parentKeys supplies the parents' primary keys
  public void withParents(Supplier<List<byte[]>> parentKeys, Runnable write) {
    parents = parentKeys;
    try {
      write.run();
    } finally {
      parents = null;
    }
  }

  /// Called before keys of unique indexes are read. Prefetches them together with any pending
  /// parent keys.
  void beforeRead(TableStorage table, List<byte[]> keys, @Nullable RowLock lock) {
    List<byte[]> referenced = parents == null ? List.of() : parents.get();
    parents = null;
    if (!referenced.isEmpty()) {
      fetch(table.isLocal() ? List.of() : keys, lock, referenced);
    }
  }

  /// Prefetches the parent rows in several tables that foreign key checks are about to lock.
  public void prefetchParents(List<byte[]> keys) {
    if (!keys.isEmpty()) {
      fetch(List.of(), null, keys);
    }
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

  /// Releases unused prefetched locks after the last statement of the batch.
  public void endStatement() {
    batchedStatements = Math.max(0, batchedStatements - 1);
    if (locked && batchedStatements == 0) {
      locked = false;
      transaction.endPrefetch();
    }
  }

  /// Ends the batch after a rollback to a savepoint, which has already released its locks.
  public void onRollbackToSavepoint() {
    batchedStatements = 0;
  }
}
