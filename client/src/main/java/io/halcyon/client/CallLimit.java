package io.halcyon.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/// Bounds the calls of a client that are under way, sent or waiting.
///
/// A burst may queue up to the configured bound. Whoever reaches that has more than a burst, and a
/// queue that stays full only makes every answer late: so a much lower bound holds until nothing
/// has been refused for a second. After Maurer, "Fail at Scale" (ACM Queue, 2015), "Controlled
/// Delay".
///
/// Thread-safe and lock-free.
final class CallLimit {
  static final Duration CALM = Duration.ofSeconds(1);

  private final int burst;
  private final IntSupplier lasting;
  private final LongSupplier nanos;
  private final AtomicInteger calls = new AtomicInteger();
  private volatile long calmAt;

  /// @param lasting the bound while overload lasts; enough to keep the cluster busy
  /// @param nanos a monotonic clock
  CallLimit(int burst, IntSupplier lasting, LongSupplier nanos) {
    this.burst = burst;
    this.lasting = lasting;
    this.nanos = nanos;
    this.calmAt = nanos.getAsLong();
  }

  /// Counts a call until it [#leave]s; returns false if it is refused.
  boolean enter() {
    int count = calls.incrementAndGet();
    if (count <= Math.min(burst, lasting.getAsInt())) {
      return true;
    }
    long now = nanos.getAsLong();
    if (count <= burst && now - calmAt >= 0) {
      return true;
    }
    calmAt = now + CALM.toNanos();
    leave();
    return false;
  }

  void leave() {
    calls.decrementAndGet();
  }
}
