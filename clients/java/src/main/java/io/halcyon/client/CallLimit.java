package io.halcyon.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/// Limits the number of a client's calls that are in flight or queued.
///
/// A burst may queue up to the configured limit. Reaching the limit indicates sustained overload,
/// in which a full queue only delays every response. A much lower limit then applies until no call
/// has been rejected for one second. See Maurer, "Fail at Scale" (ACM Queue, 2015), "Controlled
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

  /// @param lasting the limit during sustained overload, high enough to keep the cluster busy
  /// @param nanos a monotonic clock
  CallLimit(int burst, IntSupplier lasting, LongSupplier nanos) {
    this.burst = burst;
    this.lasting = lasting;
    this.nanos = nanos;
    this.calmAt = nanos.getAsLong();
  }

  /// Admits a call and counts it until [#leave]. Returns false if the call is rejected.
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
