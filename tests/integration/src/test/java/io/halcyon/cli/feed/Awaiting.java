package io.halcyon.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Waits for what happens in the background.
final class Awaiting {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private Awaiting() {}

  static void until(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = SystemClock.INSTANCE.monotonicNanos() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(deadline - SystemClock.INSTANCE.monotonicNanos()).as(what).isPositive();
      new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS);
    }
  }
}
