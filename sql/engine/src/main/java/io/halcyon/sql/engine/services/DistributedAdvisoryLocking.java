package io.halcyon.sql.engine.services;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.AdvisoryLock;
import io.halcyon.sql.context.AdvisoryLocking;
import io.halcyon.sql.engine.lock.AdvisoryLocks;
import io.halcyon.sql.error.SqlError;
import java.util.concurrent.TimeUnit;

/// Takes a session's advisory locks within its `lock_timeout`, and tells the replay of them.
///
/// @param services all of the session's services
record DistributedAdvisoryLocking(
    AttachedStatement statement,
    DistributedSessionServices services,
    AdvisoryLocks locks,
    PhysicalClock clock)
    implements AdvisoryLocking {
  private static final String SESSION_LOCKS = "it has changed session-level advisory locks";

  @Override
  public boolean lock(AdvisoryLock lock, boolean wait) {
    if (!lock.ofTransaction()) {
      statement.inputs().preventReplay(SESSION_LOCKS);
    }
    services.reservations().returnUnused();
    long timeout = TimeUnit.MILLISECONDS.toNanos(services.timeout().lockTimeoutMillis());
    long begun = clock.monotonicNanos();
    return locks.lock(
        lock,
        services,
        () -> {
          statement.requireNotCancelled();
          if (timeout > 0 && clock.monotonicNanos() - begun > timeout) {
            throw new SqlError(
                SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
          }
          return !wait;
        });
  }

  @Override
  public boolean unlock(AdvisoryLock lock) {
    statement.inputs().preventReplay(SESSION_LOCKS);
    return locks.unlock(lock);
  }

  @Override
  public void unlockAll() {
    statement.inputs().preventReplay(SESSION_LOCKS);
    locks.unlockAll();
  }
}
