package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.TableUses;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One transaction's shared metadata locks, which make DDL on its tables wait until it ends. Under
/// a catalog lease the locks are only recorded; without a lease they are acquired.
///
/// Thread-safe: when a lease expires, another thread acquires the locks, whatever the session is
/// doing.
public final class SharedMetadataLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SharedMetadataLocks.class);

  private final Storage storage;

  // Guarded by this.
  private final MetadataLocks locks;
  private final Set<Integer> needed = new HashSet<>();
  private final TableUses tableUses;
  private List<Integer> newest = List.of();

  public SharedMetadataLocks(Storage storage) {
    this.storage = storage;
    this.tableUses = storage.tableUses();
    this.locks = new MetadataLocks(storage, LockStrength.SHARE);
  }

  /// Records locks as needed. Returns whether any needed lock is not yet held.
  public synchronized boolean register(Collection<Integer> tables) {
    newest = Lists.filter(tables, table -> !needed.contains(table));
    if (needed.addAll(newest)) {
      tableUses.record(this, TableUses.Kind.USES, needed);
    }
    return !locks.holds(needed);
  }

  /// Acquires all needed locks.
  ///
  /// @param waiting called periodically during the wait; may throw
  public synchronized void acquireAll(Runnable waiting) {
    try {
      var _ =
          locks.acquire(
              needed,
              () -> {
                showWaiting();
                waiting.run();
                return true;
              });
    } finally {
      tableUses.remove(locks);
      tableUses.record(this, TableUses.Kind.USES, needed);
    }
  }

  private void showWaiting() {
    tableUses.record(
        this, TableUses.Kind.USES, Lists.filter(needed, table -> !newest.contains(table)));
    tableUses.record(locks, TableUses.Kind.AWAITS_USE, newest);
  }

  /// Acquires the needed locks that no DDL holds, without waiting for DDL. The transaction can end
  /// meanwhile, however slowly the cluster responds.
  public void acquireAvailable() {
    List<Integer> missing = missing();
    try (MetadataLocks more = new MetadataLocks(storage, LockStrength.SHARE)) {
      var _ = more.acquireAvailable(missing);
      synchronized (this) {
        if (needed.containsAll(missing)) {
          locks.takeOver(more);
        }
      }
    } catch (HalcyonException e) {
      // The next statement retries. Until then, DDL may cause a serialization failure.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("tables could not be claimed");
    }
  }

  /// Gives up both locks of some tables, so that the transaction's own DDL can take them.
  public void release(Collection<Integer> lockIds) {
    Set<Integer> tables = Set.copyOf(MetadataLocks.tables(lockIds));
    Predicate<Integer> selected = lockId -> tables.contains(MetadataLocks.table(lockId));
    synchronized (this) {
      if (!needed.removeIf(selected)) {
        return;
      }
      locks.separateDatabaseLock();
      locks.release(selected);
      tableUses.record(this, TableUses.Kind.USES, needed);
    }
    acquireAvailable();
  }

  /// Gives up all locks but that of the database.
  public synchronized void releaseTables() {
    locks.separateDatabaseLock();
    Predicate<Integer> selected = lockId -> !MetadataLocks.isDatabaseLock(lockId);
    needed.removeIf(selected);
    locks.release(selected);
    tableUses.remove(this);
  }

  private synchronized List<Integer> missing() {
    return needed.stream().filter(table -> !locks.holds(List.of(table))).toList();
  }

  @Override
  public synchronized void close() {
    tableUses.remove(this);
    needed.clear();
    locks.close();
  }
}
