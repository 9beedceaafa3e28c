package io.halcyon.core.load;

/// A timeout that follows observed latency: the smoothed latency plus four times its mean
/// deviation, doubled after each expiry (RFC 6298, sections 2 and 5).
///
/// It differs from TCP's timer in two points. The configured timeout is the floor, so fast
/// responses change nothing. And it returns to the floor when nothing was observed for a while, so
/// callers may report only the slow responses.
///
/// Times are nanoseconds of one monotonic clock. Thread-safe; reading takes no lock.
public final class AdaptiveTimeout {
  /// The ceiling, as a multiple of the floor.
  public static final int FACTOR_MAX = 16;

  /// An observation counts for this many times the timeout that it led to.
  private static final int MEMORY_TIMEOUTS = 4;

  private record Estimate(long smoothed, long deviation, long timeout, long atNanos) {
    boolean isCurrent(long nowNanos) {
      return nowNanos - atNanos < MEMORY_TIMEOUTS * timeout;
    }
  }

  private static final Estimate NONE = new Estimate(0, 0, 0, 0);

  private final long floorNanos;
  private volatile Estimate estimate = NONE;

  public AdaptiveTimeout(long floorNanos) {
    if (floorNanos <= 0) {
      throw new IllegalArgumentException("a timeout must be positive: " + floorNanos);
    }
    this.floorNanos = Math.min(floorNanos, Long.MAX_VALUE / (4 * FACTOR_MAX * MEMORY_TIMEOUTS));
  }

  /// Returns the timeout for a request that is sent now.
  public long nanos(long nowNanos) {
    return Math.max(floorNanos, current(nowNanos).timeout());
  }

  /// Records the latency of a response, which also ends a backoff.
  public synchronized void observe(long latencyNanos, long nowNanos) {
    Estimate old = current(nowNanos);
    long latency = Math.min(latencyNanos, FACTOR_MAX * floorNanos);
    boolean first = old.smoothed() == 0;
    long error = latency - old.smoothed();
    long smoothed = first ? latency : old.smoothed() + error / 8;
    long deviation =
        first ? latency / 2 : old.deviation() + (Math.abs(error) - old.deviation()) / 4;
    estimate = new Estimate(smoothed, deviation, bounded(smoothed + 4 * deviation), nowNanos);
  }

  /// Doubles the timeout after a request has exceeded it. Requests that expire together double it
  /// once.
  ///
  /// @param expiredNanos the timeout that the request had
  public synchronized void backOff(long expiredNanos, long nowNanos) {
    Estimate old = current(nowNanos);
    long doubled = bounded(2 * bounded(expiredNanos));
    estimate =
        new Estimate(old.smoothed(), old.deviation(), Math.max(old.timeout(), doubled), nowNanos);
  }

  private Estimate current(long nowNanos) {
    Estimate known = estimate;
    return known.isCurrent(nowNanos) ? known : NONE;
  }

  private long bounded(long nanos) {
    return Math.max(floorNanos, Math.min(nanos, FACTOR_MAX * floorNanos));
  }
}
