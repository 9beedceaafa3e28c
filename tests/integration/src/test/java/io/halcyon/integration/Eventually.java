package io.halcyon.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for what a running cluster does in the background.
public final class Eventually {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private Eventually() {}

  public static void holds(String what, BooleanSupplier condition) {
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(SystemClock.INSTANCE.monotonicNanos() - end).as(what).isNegative();
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }
}
