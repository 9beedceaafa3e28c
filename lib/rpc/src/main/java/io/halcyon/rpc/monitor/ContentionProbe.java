package io.halcyon.rpc.monitor;

import java.util.function.LongSupplier;

/// Measures how many times longer than alone a busy thread takes, by being one for a few time
/// slices. A sleeping thread cannot tell: the scheduler runs it almost on time however many threads
/// wait, while a garbage collection or an event loop gets only its share of a core.
///
/// @param elapsedNanos the length of the probe
/// @param longestGapNanos the longest time for which the thread did not run
/// @param contention the factor without that gap, which may have been a pause of the whole process
record ContentionProbe(long elapsedNanos, long longestGapNanos, double contention) {
  static final long ELAPSED_NANOS_MAX = 500_000_000;

  private static final long BUSY_NANOS = 15_000_000;

  /// Two readings of the clock are further apart only if the thread was not running.
  private static final long GAP_NANOS_MIN = 200_000;

  static ContentionProbe run(LongSupplier monotonicNanos) {
    long last = monotonicNanos.getAsLong();
    long elapsed = 0;
    long busy = 0;
    long longestGap = 0;
    while (busy < BUSY_NANOS && elapsed < ELAPSED_NANOS_MAX) {
      long step = monotonicNanos.getAsLong() - last;
      last += step;
      elapsed += step;
      if (step < GAP_NANOS_MIN) {
        busy += step;
      } else {
        longestGap = Math.max(longestGap, step);
      }
    }
    return new ContentionProbe(
        elapsed, longestGap, (double) (elapsed - longestGap) / Math.max(busy, GAP_NANOS_MIN));
  }
}
