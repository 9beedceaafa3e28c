package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// How long a statement waits for others that have a table.
///
/// @param cancelled whether the statement is to end
/// @param lockTimeoutMillis 0 for ever
record Patience(PhysicalClock clock, BooleanSupplier cancelled, long lockTimeoutMillis) {
  /// Returns what a session's settings say now.
  static Patience of(SessionServices session, PhysicalClock clock, BooleanSupplier cancelled) {
    String timeout = session.setting("lock_timeout");
    return new Patience(clock, cancelled, timeout == null ? 0 : Long.parseLong(timeout));
  }

  /// Returns that of `NOWAIT`: the first attempt that finds a table locked is the last.
  Patience withoutWaiting() {
    return new Patience(clock, cancelled, 1);
  }

  /// Begins a wait. What is returned is to be called again and again, and throws when the wait must
  /// end: 57014 or 55P03.
  Runnable begin() {
    long since = clock.monotonicNanos();
    return () -> {
      requireUncancelled();
      long waited = Duration.ofNanos(clock.monotonicNanos() - since).toMillis();
      if (lockTimeoutMillis > 0 && waited >= lockTimeoutMillis) {
        throw new SqlError(SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout")
            .withDetail("DDL on a table and transactions that use the table block each other.");
      }
    };
  }

  /// @throws SqlError 57014
  void requireUncancelled() {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
  }

  /// Lets time pass between two looks.
  static void pause(Duration time) {
    try {
      var _ = new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }
}
