package io.halcyon.bench.load;

/// CPU time of Java processes, in seconds.
///
/// @param work of all threads but the JIT compiler's, garbage collection included
/// @param jit of the JIT compiler's threads
public record CpuTime(double work, double jit) {
  public static final CpuTime ZERO = new CpuTime(0, 0);

  public CpuTime plus(CpuTime other) {
    return new CpuTime(work + other.work, jit + other.jit);
  }

  public CpuTime minus(CpuTime other) {
    return new CpuTime(work - other.work, jit - other.jit);
  }

  /// Returns the compiler's share of all CPU time, from 0 to 1.
  public double jitShare() {
    return jit == 0 ? 0 : jit / (work + jit);
  }
}
