package io.halcyon.node.replica.txn;

import java.util.concurrent.locks.StampedLock;

/// Keeps other threads out of a participant while the shard's executor uses it. Only the executor
/// waits for this lock, and only for attempts that have begun: the others give up instead, and
/// leave their work to the executor. Not reentrant.
final class ParticipantLock {
  private final StampedLock lock = new StampedLock();

  // Overlapping readers would otherwise starve the executor.
  private volatile boolean wanted;

  // Guarded by the lock.
  private boolean closed;

  /// Locks exclusively, and returns the stamp for {@link #unlock}. For the executor.
  long lock() {
    long stamp = lock.tryWriteLock();
    if (stamp == 0) {
      wanted = true;
      stamp = lock.writeLock();
      wanted = false;
    }
    return stamp;
  }

  /// Returns the stamp for {@link #unlock}; 0 if the lock is taken or closed.
  long tryLock(boolean exclusive) {
    if (wanted) {
      return 0;
    }
    long stamp = exclusive ? lock.tryWriteLock() : lock.tryReadLock();
    if (stamp != 0 && closed) {
      lock.unlock(stamp);
      return 0;
    }
    return stamp;
  }

  void unlock(long stamp) {
    lock.unlock(stamp);
  }

  /// Makes every later {@link #tryLock} fail. For the executor.
  void close() {
    long stamp = lock();
    closed = true;
    unlock(stamp);
  }
}
