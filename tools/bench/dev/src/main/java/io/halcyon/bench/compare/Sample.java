package io.halcyon.bench.compare;

import io.halcyon.bench.load.CpuTime;

/// What the servers of one build did in one period.
///
/// @param seconds the period's length, in which they used `cpu`
/// @param operations all that ran in the period
/// @param perSecond the rate while the load lasted, which is a little shorter than the period
record Sample(double seconds, CpuTime cpu, long operations, double perSecond) {
  /// Returns how many cores the servers kept busy, without the JIT compiler.
  double cores() {
    return cpu.work() / seconds;
  }

  /// Returns the CPU time per operation beyond what idle servers use.
  ///
  /// @throws IllegalStateException if the load was too light to tell
  double cpuMicrosEach(double idleCores) {
    double net = cpu.work() - idleCores * seconds;
    if (net <= 0) {
      throw new IllegalStateException(
          "the servers used no more CPU than when idle: raise --rate or --seconds");
    }
    return net * 1e6 / operations;
  }
}
