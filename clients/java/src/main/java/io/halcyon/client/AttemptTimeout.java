package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.load.AdaptiveTimeout;
import java.time.Duration;

/// How long a client waits for one router before it tries another. It is at least {@link
/// RetryPolicy#attemptTimeout}, and grows while the cluster is slow, because the next router would
/// only repeat the work. Thread-safe.
final class AttemptTimeout {
  private static final Duration FLOOR_MAX = Duration.ofDays(365);

  private final long floorNanos;
  private final AdaptiveTimeout timeout;

  AttemptTimeout(Duration floor) {
    this.floorNanos = (floor.compareTo(FLOOR_MAX) < 0 ? floor : FLOOR_MAX).toNanos();
    this.timeout = new AdaptiveTimeout(floorNanos);
  }

  long floorNanos() {
    return floorNanos;
  }

  long nanos(long nowNanos) {
    return timeout.nanos(nowNanos);
  }

  /// Records a response. One that was far from timing out is ignored, which takes no lock.
  void onResponse(long sentNanos, long nowNanos) {
    if (nowNanos - sentNanos > floorNanos / 2) {
      timeout.observe(nowNanos - sentNanos, nowNanos);
    }
  }

  /// Records a failed attempt. The timeout doubles only once a call has tried every router, so one
  /// dead router does not raise it.
  ///
  /// @param attempts the attempts of the call so far
  void onFailure(Failure failure, int attempts, int routers, long sentNanos, long nowNanos) {
    long waited = nowNanos - sentNanos;
    boolean timedOut =
        failure instanceof Failure.DeadlineExceeded || failure instanceof Failure.Ambiguous;
    if (timedOut && routers > 1 && attempts >= routers && waited > floorNanos / 2) {
      timeout.backOff(waited, nowNanos);
    }
  }
}
