package io.halcyon.router.access;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Limits each user's requests per second. It allows a burst of one second's requests and then
/// spaces them evenly (the generic cell rate algorithm, ITU-T I.371). Thread-safe.
final class RequestRates {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  // For each user, the monotonic time up to which past requests have consumed the rate.
  private final Map<String, AtomicLong> usedUntil = new ConcurrentHashMap<>();

  /// Counts a request, unless it exceeds the rate.
  ///
  /// @param perSecond must be positive
  /// @return the nanoseconds until the request would be allowed; 0 if it was counted
  long acquireOrDelayNanos(String user, int perSecond, long nowNanos) {
    long share = Math.max(1, SECOND / perSecond);
    AtomicLong until = usedUntil.computeIfAbsent(user, _ -> new AtomicLong(nowNanos));
    while (true) {
      long before = until.get();
      long after = (before - nowNanos > 0 ? before : nowNanos) + share;
      long early = after - nowNanos - SECOND;
      if (early > 0) {
        return early;
      }
      if (until.compareAndSet(before, after)) {
        return 0;
      }
    }
  }
}
