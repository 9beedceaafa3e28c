package io.halcyon.bench.report;

import java.util.stream.DoubleStream;

/// The median of some measurements, and the range in which their middle half lies.
public record Quartiles(double lower, double median, double upper) {
  /// Interpolates linearly between neighbouring values, like SQL's `percentile_cont`.
  ///
  /// @throws IllegalArgumentException if there are no values
  public static Quartiles of(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    if (sorted.length == 0) {
      throw new IllegalArgumentException("quartiles need at least one value");
    }
    return new Quartiles(quantile(sorted, 0.25), quantile(sorted, 0.5), quantile(sorted, 0.75));
  }

  private static double quantile(double[] sorted, double fraction) {
    double position = fraction * (sorted.length - 1);
    double below = sorted[(int) Math.floor(position)];
    double above = sorted[(int) Math.ceil(position)];
    return below + (above - below) * (position - Math.floor(position));
  }
}
