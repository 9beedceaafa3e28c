package io.halcyon.testkit;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The wall clock of one node or of the router, which a test can skew. As on a real machine, the
/// monotonic clock is not affected.
///
/// Thread-safe.
public final class TestClock {
  private final AtomicLong offsetMillis = new AtomicLong();
  private volatile @Nullable CompletableFuture<Boolean> thawed; // null unless frozen

  TestClock() {}

  /// Sets the clock to the machine's time plus `offset`, which may be negative.
  public void offset(Duration offset) {
    offsetMillis.set(offset.toMillis());
  }

  /// Returns how far the clock is ahead of the machine's.
  public Duration offset() {
    return Duration.ofMillis(offsetMillis.get());
  }

  /// Moves the clock by `step`, backwards if `step` is negative.
  public void jump(Duration step) {
    offsetMillis.addAndGet(step.toMillis());
  }

  /// Sets the clock to the machine's time.
  public void reset() {
    offsetMillis.set(0);
  }

  /// Blocks every thread that reads {@link #physical} until {@link #thaw}.
  synchronized void freeze() {
    if (thawed == null) {
      thawed = new CompletableFuture<>();
    }
  }

  synchronized void thaw() {
    CompletableFuture<Boolean> waiting = thawed;
    thawed = null;
    if (waiting != null) {
      waiting.complete(true);
    }
  }

  /// Returns the clock as the server reads it.
  PhysicalClock physical() {
    return new PhysicalClock() {
      @Override
      public long millis() {
        awaitThaw();
        return SystemClock.INSTANCE.millis() + offsetMillis.get();
      }

      @Override
      public long wallMicros() {
        awaitThaw();
        return SystemClock.INSTANCE.wallMicros() + offsetMillis.get() * 1_000;
      }

      @Override
      public long monotonicNanos() {
        awaitThaw();
        return SystemClock.INSTANCE.monotonicNanos();
      }

      @Override
      public int slowdown() {
        return SystemClock.INSTANCE.slowdown();
      }

      @Override
      public long stretch(long timeoutNanos) {
        return SystemClock.INSTANCE.stretch(timeoutNanos);
      }
    };
  }

  private void awaitThaw() {
    CompletableFuture<Boolean> waiting = thawed;
    if (waiting != null && !onTheJdksTimer()) {
      // Ignores interrupts, and lets a shared fork-join pool replace the blocked thread.
      var _ = waiting.join();
    }
  }

  /// One thread runs all timeouts of `CompletableFuture` in the JVM, those of other nodes too.
  private static boolean onTheJdksTimer() {
    return Thread.currentThread().getName().endsWith("-delayScheduler");
  }
}
