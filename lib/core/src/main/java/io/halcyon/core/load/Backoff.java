package io.halcyon.core.load;

import io.halcyon.core.runtime.Randomness;
import java.time.Duration;

/// Capped exponential backoff: `min` before retry 0, and twice as long before each further one.
public record Backoff(Duration min, Duration max) {
  /// Returns the delay before a retry, without jitter.
  public Duration delay(int retry) {
    long first = min.toNanos();
    int doublings = Math.max(0, retry);
    boolean overflows = doublings >= Long.numberOfLeadingZeros(first);
    return overflows ? max : Duration.ofNanos(Math.min(first << doublings, max.toNanos()));
  }

  /// Returns between half of the [#delay] and all of it, so that operations that failed together do
  /// not retry together.
  public long jitteredNanos(int retry) {
    long full = delay(retry).toNanos();
    return full - Randomness.below(full / 2 + 1);
  }
}
