package io.halcyon.checker.workloads;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.LongStream;

/// Measures only the time in which the cluster demonstrably served streams: that between two prompt
/// deliveries, by any streams, that follow each other closely. It stops during a fault that stops
/// all streams, during a pause of the clients, and while the machine is overloaded. Immutable.
final class ProgressClock {
  /// A delivery is prompt if its write began at most this long before.
  static final Duration DELAY_MAX = Duration.ofSeconds(5);

  private static final long GAP_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  private final long[] deliveries;

  /// The clock's reading at each delivery.
  private final long[] readings;

  /// @param promptDeliveries their times, in any order
  ProgressClock(LongStream promptDeliveries) {
    deliveries = promptDeliveries.sorted().distinct().toArray();
    readings = new long[deliveries.length];
    for (int i = 1; i < deliveries.length; i++) {
      long gap = deliveries[i] - deliveries[i - 1];
      readings[i] = readings[i - 1] + (gap <= GAP_NANOS_MAX ? gap : 0);
    }
  }

  /// Returns the time of progress that lies wholly between two moments.
  Duration between(long fromNanos, long toNanos) {
    int from = Arrays.binarySearch(deliveries, fromNanos);
    int to = Arrays.binarySearch(deliveries, toNanos);
    int first = from >= 0 ? from : -from - 1;
    int last = to >= 0 ? to : -to - 2;
    return first < last ? Duration.ofNanos(readings[last] - readings[first]) : Duration.ZERO;
  }

  Duration total() {
    return between(Long.MIN_VALUE, Long.MAX_VALUE);
  }
}
