package io.halcyon.sql.engine.catalog;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// The threads, waits and random ids of catalog leases and fences. They block nowhere else but in
/// the storage, so a simulation can run them deterministically.
interface LeaseEnvironment {
  LeaseEnvironment REAL =
      new LeaseEnvironment() {
        @Override
        public BooleanSupplier start(Runnable work) {
          return Thread.ofVirtual().name("halcyon-sql-catalog-lease").start(work)::isAlive;
        }

        @Override
        public void sleep(Duration time) {
          LockWaitTimeout.sleep(time);
        }

        @Override
        public Mutex newMutex() {
          ReentrantLock lock = new ReentrantLock();
          return work -> {
            lock.lock();
            try {
              work.run();
            } finally {
              lock.unlock();
            }
          };
        }

        @Override
        public long newId() {
          return Randomness.identity();
        }
      };

  /// A lock that may be held during calls to the storage.
  interface Mutex {
    void run(Runnable work);
  }

  /// Starts background work, and returns whether it is still running.
  BooleanSupplier start(Runnable work);

  /// @throws io.halcyon.core.failure.HalcyonException if the thread is interrupted
  void sleep(Duration time);

  Mutex newMutex();

  /// Returns an id that no other lease or fence has.
  long newId();
}
