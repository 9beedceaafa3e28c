package io.halcyon.router.sql;

import io.halcyon.core.load.Backoff;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.session.Timeouts;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Implements the SQL engine's timeouts with the event loop's timer. Thread-safe.
public final class EventLoopTimeouts implements Timeouts {
  private static final int ATTEMPTS_WITHOUT_PAUSE = 2;
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(2), Duration.ofMillis(200));

  private final ScheduledExecutorService timers;

  public EventLoopTimeouts(ScheduledExecutorService timers) {
    this.timers = timers;
  }

  @Override
  public Watch watch(long millis, Runnable late) {
    if (millis == 0) {
      return () -> {
        // Nothing was scheduled.
      };
    }
    Future<?> scheduled = timers.schedule(late, millis, TimeUnit.MILLISECONDS);
    return () -> scheduled.cancel(false);
  }

  @Override
  public void backOff(int attempt) {
    // The first retries usually hold the locks that they need, and others are waiting for those.
    if (attempt < ATTEMPTS_WITHOUT_PAUSE) {
      return;
    }
    // Full jitter, which spreads the transactions of a conflict further than half would.
    long millis = 1 + Randomness.below(BACKOFF.delay(attempt).toMillis());
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }
}
