package io.halcyon.sql.engine.lock;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.CpuYield;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Bounds a statement's waits for metadata locks, by `lock_timeout` and by cancellation.
///
/// @param cancelled whether the statement has been cancelled
/// @param lockTimeoutMillis 0 for no timeout
/// @param session the waiter, for deadlock detection
public record LockWaitTimeout(
    PhysicalClock clock,
    BooleanSupplier cancelled,
    long lockTimeoutMillis,
    SessionServices session) {
  /// Creates a timeout for work outside any session.
  public LockWaitTimeout(PhysicalClock clock, BooleanSupplier cancelled, long lockTimeoutMillis) {
    this(clock, cancelled, lockTimeoutMillis, SessionServices.NONE);
  }

  /// Returns the timeout from a session's current settings.
  public static LockWaitTimeout of(
      SessionServices session, PhysicalClock clock, BooleanSupplier cancelled) {
    String timeout = session.settings().find("lock_timeout");
    return new LockWaitTimeout(
        clock, cancelled, timeout == null ? 0 : Long.parseLong(timeout), session);
  }

  /// Returns the timeout for `NOWAIT`: the first attempt that finds a table locked is the last.
  public LockWaitTimeout noWait() {
    return new LockWaitTimeout(clock, cancelled, 1, session);
  }

  /// Starts a wait. The caller runs the result repeatedly; it throws 57014 or 55P03 when the wait
  /// must end.
  public Runnable startWait() {
    return startWait(() -> false);
  }

  /// @param exempt called when `lock_timeout` has passed; whether the wait goes on nevertheless
  Runnable startWait(BooleanSupplier exempt) {
    long since = clock.monotonicNanos();
    return () -> {
      requireUncancelled();
      long waited = Duration.ofNanos(clock.monotonicNanos() - since).toMillis();
      if (lockTimeoutMillis > 0 && waited >= lockTimeoutMillis && !exempt.getAsBoolean()) {
        throw new SqlError(SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout")
            .withDetail(
                "DDL and the transactions that use or change the same objects block each other.");
      }
    };
  }

  /// Starts looking for a deadlock through a wait.
  public DeadlockWatch watchForDeadlock() {
    return new DeadlockWatch(session, clock);
  }

  /// @throws SqlError 57014 if the statement has been cancelled
  public void requireUncancelled() {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
  }

  /// Sleeps between two polls.
  public static void sleep(Duration time) {
    CpuYield.beforeWait();
    try {
      var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }
}
