package io.halcyon.sql.storage;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews one stored lease periodically. Each lease has its own virtual thread, because a renewal
/// blocks while its shard is unavailable, and must not let other leases expire. Safety never
/// depends on it, but on the stored expiry. Thread-safe.
public final class LeaseRenewer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);
  private static final Duration PAUSE_AFTER_EARLY_RENEWAL = Duration.ofMillis(100);

  private final Semaphore wakeups = new Semaphore(0);
  private volatile boolean closed;

  /// Runs `renewal` after each interval, until it returns false or this is closed. It may be
  /// started again after the former.
  ///
  /// @param interval must leave time for several attempts before the lease expires
  /// @param renewal is given its round, from 1; if it fails, the next round tries again
  public void start(String lease, Duration interval, LongPredicate renewal) {
    Thread.ofVirtual().name("halcyon-" + lease).start(() -> run(lease, interval, renewal));
  }

  private void run(String lease, Duration interval, LongPredicate renewal) {
    for (long round = 1; !closed; round++) {
      boolean early = false;
      try {
        early = wakeups.tryAcquire(interval.toNanos(), TimeUnit.NANOSECONDS);
        var _ = wakeups.drainPermits();
        if (closed || !renewal.test(round)) {
          return;
        }
      } catch (HalcyonException | SqlError e) {
        log.atDebug().addKeyValue("lease", lease).setCause(e).log("a lease was not renewed");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      if (early) {
        LockSupport.parkNanos(PAUSE_AFTER_EARLY_RENEWAL.toNanos());
      }
    }
  }

  /// Begins the next round early, at most ten times a second.
  public void renewSoon() {
    wakeups.release();
  }

  /// Stops renewing. It does not wait for a renewal that has begun.
  @Override
  public void close() {
    closed = true;
    wakeups.release();
  }
}
