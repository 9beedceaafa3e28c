package io.halcyon.sql.subscription;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Polls a condition on a thread of its own, in order to abort calls that block. Thread-safe.
public final class Watchdog implements AutoCloseable {
  private static final long POLL_MILLIS = 100;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final CountDownLatch fired = new CountDownLatch(1);
  private final List<Runnable> actions = new CopyOnWriteArrayList<>();

  private Watchdog() {}

  public static Watchdog start(BooleanSupplier condition) {
    Watchdog watchdog = new Watchdog();
    Thread.ofVirtual().name("halcyon-subscription-watchdog").start(() -> watchdog.poll(condition));
    return watchdog;
  }

  private void poll(BooleanSupplier condition) {
    while (!await(closed, POLL_MILLIS)) {
      if (hasFired() || condition.getAsBoolean()) {
        fired.countDown();
        actions.forEach(Runnable::run);
      }
    }
  }

  /// Adds an action, which runs repeatedly once the condition has held.
  public void onFired(Runnable action) {
    actions.add(action);
  }

  public boolean hasFired() {
    return fired.getCount() == 0;
  }

  /// Waits until the condition has held, for at most a given time.
  public void await(Duration time) {
    var _ = await(fired, time.toMillis());
  }

  private static boolean await(CountDownLatch latch, long millis) {
    try {
      return latch.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
