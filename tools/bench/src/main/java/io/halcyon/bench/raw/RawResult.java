package io.halcyon.bench.raw;

import org.HdrHistogram.AbstractHistogram;

/// One measured limit.
///
/// @param perSecond the rate of the measured action
/// @param writesPerSecond that rate times the writes per action
/// @param cpuMicrosEach CPU time of this process per action
public record RawResult(
    String name,
    double perSecond,
    double writesPerSecond,
    double p50Micros,
    double p99Micros,
    double cpuMicrosEach) {
  static RawResult of(
      String name, AbstractHistogram nanos, double seconds, int writes, double cpuSeconds) {
    double perSecond = nanos.getTotalCount() / seconds;
    return new RawResult(
        name,
        perSecond,
        perSecond * writes,
        nanos.getValueAtPercentile(50) / 1e3,
        nanos.getValueAtPercentile(99) / 1e3,
        cpuSeconds * 1e6 / Math.max(1, nanos.getTotalCount()));
  }
}
