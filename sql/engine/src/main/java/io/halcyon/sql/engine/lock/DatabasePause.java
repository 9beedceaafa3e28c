package io.halcyon.sql.engine.lock;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Holds a {@linkplain MetadataLocks#databaseLock database's lock} exclusively for a bounded time.
/// No catalog lease may be valid meanwhile.
///
/// Open transactions get three tenths of the limit to end. Another thread releases the lock after
/// three quarters, whatever the owner is waiting for, which leaves a quarter for a commit.
public final class DatabasePause implements AutoCloseable {
  private final Duration limit;
  private final StorageTransaction holder;
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by this.
  private boolean expired;
  private boolean kept;

  /// @param limit how long new transactions may wait
  public DatabasePause(Storage storage, Duration limit) {
    this.limit = limit;
    // One request keeps its place in the queue; repeated ones would let new transactions overtake.
    this.holder = storage.beginLockHolder(limit.multipliedBy(3).dividedBy(10));
  }

  /// Makes new transactions wait, and returns whether the open ones have ended in time.
  public boolean begin(int database) {
    Thread.ofVirtual().name("halcyon-sql-database-pause").start(this::expireIfDue);
    byte[] key = LeaseStore.metadataLockKey(MetadataLocks.databaseLock(database));
    synchronized (this) {
      return !expired && MetadataLocks.await(holder, key, LockStrength.UPDATE);
    }
  }

  private void expireIfDue() {
    try {
      if (!closed.await(limit.toNanos() / 4 * 3, TimeUnit.NANOSECONDS)) {
        expire();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void expire() {
    if (!kept) {
      expired = true;
      holder.rollback();
    }
  }

  /// Keeps the lock until {@link #close}. Returns false if it has already been released.
  public synchronized boolean holdUntilClosed() {
    kept = !expired;
    return kept;
  }

  @Override
  public synchronized void close() {
    closed.countDown();
    holder.rollback();
  }
}
