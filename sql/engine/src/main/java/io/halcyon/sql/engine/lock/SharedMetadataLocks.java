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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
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

  /// How often {@link #replace} polls for a lock whose exclusive form has just been released.
  private static final int DOWNGRADE_POLLS_MAX = 40;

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

  /// Acquires the needed locks. The statement can be cancelled meanwhile. No user has asked for an
  /// automatic move, so `lock_timeout` does not end the wait for one.
  ///
  /// @param waiting called periodically during the wait for a table's lock; may throw
  public synchronized void acquireAll(int database, LockWaitTimeout timeout, Runnable waiting) {
    Wait wait = new Wait(MetadataLocks.snapshotLock(database), timeout, waiting);
    try {
      if (!locks.acquireWhile(needed, wait)) {
        var _ = locks.acquireWhile(Lists.filter(needed, id -> id != wait.snapshotLock), wait);
      }
    } finally {
      tableUses.remove(locks);
      tableUses.record(this, TableUses.Kind.USES, needed);
    }
  }

  /// Decides whether to keep waiting for a lock. It gives up only the snapshot lock, if the move
  /// that holds it may be waiting for this transaction.
  private final class Wait implements IntPredicate {
    private final int snapshotLock;
    private final LockWaitTimeout timeout;
    private final Runnable waiting;
    private final Runnable checkTimeout;
    private int awaited;
    private boolean sawMove;

    Wait(int snapshotLock, LockWaitTimeout timeout, Runnable waiting) {
      this.snapshotLock = snapshotLock;
      this.timeout = timeout;
      this.waiting = waiting;
      this.checkTimeout = timeout.startWait(this::isForMove);
    }

    @Override
    public boolean test(int lockId) {
      if (MetadataLocks.isDatabaseLock(lockId)) {
        timeout.requireUncancelled();
        return lockId != snapshotLock || !isContended(Lists.filter(needed, this::isHeldOnTable));
      }
      awaited = lockId;
      showWaiting();
      checkTimeout.run();
      waiting.run();
      return true;
    }

    private boolean isHeldOnTable(int lockId) {
      return !MetadataLocks.isDatabaseLock(lockId) && locks.holds(List.of(lockId));
    }

    /// A move takes the snapshot lock before a table's, and may have released both just now.
    private boolean isForMove() {
      boolean earlier = sawMove;
      sawMove = isContended(List.of(snapshotLock));
      return sawMove || earlier || !isContended(List.of(awaited));
    }

    /// Returns whether one of the locks is held or requested exclusively.
    private boolean isContended(List<Integer> lockIds) {
      try (MetadataLocks probe = new MetadataLocks(storage, LockStrength.SHARE)) {
        return !probe.acquireAvailable(lockIds).isEmpty();
      }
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
      locks.separateDatabaseLocks();
      locks.release(selected);
      tableUses.record(this, TableUses.Kind.USES, needed);
    }
    acquireAvailable();
  }

  public synchronized Set<Integer> needed() {
    return Set.copyOf(needed);
  }

  /// Replaces the needed locks, and releases the others.
  ///
  /// @param acquire whether to acquire the missing ones now; the next statement takes what is left
  public synchronized void replace(Set<Integer> lockIds, boolean acquire) {
    needed.clear();
    needed.addAll(lockIds);
    tableUses.record(this, TableUses.Kind.USES, needed);
    locks.retain(needed::contains);
    if (acquire) {
      AtomicInteger polls = new AtomicInteger();
      var _ = locks.acquire(needed, () -> polls.incrementAndGet() < DOWNGRADE_POLLS_MAX);
    }
  }

  /// Gives up all locks but those of the database.
  public synchronized void releaseTables() {
    locks.separateDatabaseLocks();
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
