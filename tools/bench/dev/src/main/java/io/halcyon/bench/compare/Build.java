package io.halcyon.bench.compare;

import java.time.Duration;

/// The running servers of one build, with their data loaded.
interface Build {
  /// Runs a workload, and waits for all its operations.
  ///
  /// @param rate operations per second; 0 for a closed loop
  /// @param seed equal seeds give equal operations
  /// @throws IllegalStateException if an operation fails or a server exits
  Sample run(ComparedWorkload workload, double rate, Duration length, long seed)
      throws InterruptedException;

  /// Measures the servers without any load.
  Sample idle(Duration length) throws InterruptedException;
}
