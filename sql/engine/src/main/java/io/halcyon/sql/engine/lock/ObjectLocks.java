package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.store.CatalogItem;
import io.halcyon.sql.catalog.store.Footprint;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableUses;
import io.halcyon.sql.storage.WaitTimer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One transaction's locks on the {@link CatalogItem}s of its DDL, which make related DDL wait for
/// it: exclusive on what it writes, shared on what it relies on. Like {@link MetadataLocks}, they
/// are held by a separate transaction, may be lost, and decide only who waits.
///
/// Owned by the session's thread.
public final class ObjectLocks implements AutoCloseable {
  private final Storage storage;
  private final TableUses tableUses;
  private final IntPredicate isTable;
  // Each batch is locked as a whole, after a savepoint of the holder that is named by its index.
  private final List<Batch> batches = new ArrayList<>();
  private final Savepoints<Integer> savepoints = new Savepoints<>();
  // The items of all batches, each with whether its lock is exclusive.
  private final Map<CatalogItem, Boolean> wanted = new HashMap<>();
  private @Nullable StorageTransaction holder;
  // The number of locked batches. The first `merged` were locked together, after a suspension.
  private int locked;
  private int merged;

  private record Lock(CatalogItem item, boolean exclusive) {
    LockStrength strength() {
      return exclusive ? LockStrength.UPDATE : LockStrength.SHARE;
    }
  }

  /// The locks of one request. The lists identify it in {@link TableUses}.
  private static final class Batch {
    private final List<Lock> exclusive = new ArrayList<>();
    private final List<Lock> shared = new ArrayList<>();
  }

  /// @param isTable selects the ids of tables, whose awaited locks `pg_locks` shows
  public ObjectLocks(Storage storage, IntPredicate isTable) {
    this.isTable = isTable;
    this.storage = storage;
    this.tableUses = storage.tableUses();
  }

  /// Locks the items of a footprint, and those that were {@linkplain #suspend suspended}.
  ///
  /// @param waiting called periodically during a wait; may throw
  /// @return whether any lock was not held before
  public boolean acquire(Footprint footprint, Runnable waiting) {
    Batch batch = new Batch();
    footprint
        .items()
        .forEach((item, written) -> {
          // Changes that affect one table are independent, but each invalidates the other's DML.
          boolean exclusive = written || item.kind() == CatalogItem.Kind.DEFINITION;
          Boolean held = wanted.get(item);
          if (held == null || (exclusive && !held)) {
            (exclusive ? batch.exclusive : batch.shared).add(new Lock(item, exclusive));
          }
        });
    if (!batch.exclusive.isEmpty() || !batch.shared.isEmpty()) {
      batches.add(batch);
      want(batch);
    }
    if (locked == batches.size()) {
      return false;
    }
    try {
      lockMissing(waiting);
    } catch (HalcyonException e) {
      if (!(e.failure() instanceof Failure.TxnEnded
          || e.failure() instanceof Failure.MustRestart)) {
        throw e;
      }
      // The holder has outlived its lifetime, or was aborted.
      suspend();
      lockMissing(waiting);
    }
    return true;
  }

  private void want(Batch batch) {
    batch.shared.forEach(lock -> wanted.put(lock.item(), false));
    batch.exclusive.forEach(lock -> wanted.put(lock.item(), true));
  }

  /// Returns whether any lock is held.
  public boolean holdsAny() {
    return locked > 0;
  }

  /// Waits for one lock at a time, without the others of the batch. Two statements therefore do not
  /// deadlock, whatever the order of their items.
  private void lockMissing(Runnable waiting) {
    List<Batch> missing = batches.subList(locked, batches.size());
    StorageTransaction transaction =
        holder == null ? storage.beginLockHolder(MetadataLocks.POLL_INTERVAL) : holder;
    holder = transaction;
    String savepoint = Integer.toString(locked);
    transaction.savepoint(savepoint);
    for (Lock busy = tryLock(transaction, missing);
        busy != null;
        busy = tryLock(transaction, missing)) {
      transaction.rollbackTo(savepoint);
      await(transaction, busy, waiting);
    }
    missing.forEach(this::show);
    merged = missing.size() > 1 ? batches.size() : merged;
    locked = batches.size();
  }

  /// Returns a lock that another transaction holds; null if all were acquired.
  private static @Nullable Lock tryLock(RowLocks transaction, List<Batch> batches) {
    for (boolean exclusive : List.of(true, false)) {
      List<Lock> locks =
          batches.stream()
              .flatMap(batch -> (exclusive ? batch.exclusive : batch.shared).stream())
              .toList();
      if (locks.isEmpty()) {
        continue;
      }
      boolean[] skipped =
          transaction
              .lock(
                  Lists.map(locks, lock -> lock.item().lockKey()),
                  locks.getFirst().strength(),
                  LockWait.SKIP)
              .skipped();
      for (int i = 0; i < skipped.length; i++) {
        if (skipped[i]) {
          return locks.get(i);
        }
      }
    }
    return null;
  }

  private void await(RowLocks transaction, Lock lock, Runnable waiting) {
    TableUses.Kind kind =
        lock.exclusive() ? TableUses.Kind.AWAITS_CHANGE : TableUses.Kind.AWAITS_USE;
    CatalogItem item = lock.item();
    boolean ofTable = item.kind() == CatalogItem.Kind.DEFINITION && isTable.test(item.id());
    tableUses.record(
        this, kind, ofTable ? List.of(item.shownId(), item.id()) : List.of(item.shownId()));
    try (WaitTimer timer = storage.waitTimer()) {
      timer.waiting();
      do {
        waiting.run();
      } while (!MetadataLocks.await(transaction, item.lockKey(), lock.strength()));
    } finally {
      tableUses.remove(this);
    }
  }

  private void show(Batch batch) {
    tableUses.record(batch.exclusive, TableUses.Kind.CHANGES, shownIds(batch.exclusive));
    tableUses.record(batch.shared, TableUses.Kind.USES, shownIds(batch.shared));
  }

  private static List<Integer> shownIds(List<Lock> locks) {
    return Lists.map(locks, lock -> lock.item().shownId());
  }

  private void hide(List<Batch> released) {
    for (Batch batch : released) {
      tableUses.remove(batch.exclusive);
      tableUses.remove(batch.shared);
    }
  }

  public void savepoint(String name) {
    savepoints.add(name, batches.size());
  }

  public void release(String name) {
    savepoints.release(name);
  }

  /// Releases the locks since a savepoint.
  public void rollbackTo(String name) {
    int kept = savepoints.backTo(name);
    if (kept == batches.size()) {
      return;
    }
    StorageTransaction transaction = holder;
    if (transaction == null || kept == 0 || kept < merged || kept > locked) {
      suspend();
    } else {
      transaction.rollbackTo(Integer.toString(kept));
      locked = kept;
    }
    hide(batches.subList(kept, batches.size()));
    batches.subList(kept, batches.size()).clear();
    wanted.clear();
    batches.forEach(this::want);
  }

  /// Releases all locks until the next {@link #acquire}.
  public void suspend() {
    StorageTransaction transaction = holder;
    holder = null;
    hide(batches.subList(0, locked));
    locked = 0;
    merged = 0;
    if (transaction != null) {
      transaction.rollback();
    }
  }

  @Override
  public void close() {
    suspend();
    batches.clear();
    wanted.clear();
  }
}
