package io.halcyon.router.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/// Counts latencies in the buckets of `MetricSample.latency_counts`. All routers and releases share
/// these buckets, so counts can be added before a quantile is taken. Thread-safe.
public final class LatencyHistogram {
  /// Covers latencies of up to an hour.
  public static final int BUCKETS = 128;

  /// Four buckets for each doubling keep a quantile within 10 % of the true value.
  private static final double LOG_WIDTH = Math.log(2) / 4;

  private final List<LongAdder> counts = Stream.generate(LongAdder::new).limit(BUCKETS).toList();

  public void record(long nanos) {
    long bucket = Math.round(Math.log(nanos / 1e3) / LOG_WIDTH);
    counts.get(Math.clamp(bucket, 0, BUCKETS - 1)).increment();
  }

  /// Returns the counts since the last call, without trailing zeros.
  public List<Integer> drain() {
    List<Integer> drained = counts.stream().map(count -> (int) count.sumThenReset()).toList();
    int end = BUCKETS;
    while (end > 0 && drained.get(end - 1) == 0) {
      end--;
    }
    return drained.subList(0, end);
  }

  /// Returns NaN if all weights are zero.
  ///
  /// @param weights counts or rates, by bucket
  public static double quantileMillis(double[] weights, double quantile) {
    double remaining = quantile * Arrays.stream(weights).sum();
    for (int bucket = 0; bucket < weights.length; bucket++) {
      remaining -= weights[bucket];
      if (weights[bucket] > 0 && remaining <= 0) {
        return Math.exp(bucket * LOG_WIDTH) / 1e3;
      }
    }
    return Double.NaN;
  }
}
