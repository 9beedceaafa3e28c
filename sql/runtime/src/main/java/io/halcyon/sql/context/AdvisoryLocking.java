package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;

/// A session's advisory locks.
public interface AdvisoryLocking {
  /// Acquires an advisory lock.
  ///
  /// @param wait whether to wait until the lock is free
  /// @return whether the lock was acquired
  boolean lock(AdvisoryLock lock, boolean wait);

  /// Releases an advisory lock once; returns whether the session held it.
  boolean unlock(AdvisoryLock lock);

  /// Releases all session-level advisory locks.
  void unlockAll();

  /// Refuses every call.
  AdvisoryLocking NONE =
      new AdvisoryLocking() {
        @Override
        public boolean lock(AdvisoryLock lock, boolean wait) {
          throw SqlError.unsupported("a lock outside of a session");
        }

        @Override
        public boolean unlock(AdvisoryLock lock) {
          throw SqlError.unsupported("a lock outside of a session");
        }

        @Override
        public void unlockAll() {
          throw SqlError.unsupported("a lock outside of a session");
        }
      };
}
