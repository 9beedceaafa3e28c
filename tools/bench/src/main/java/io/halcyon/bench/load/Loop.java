package io.halcyon.bench.load;

import java.time.Duration;

/// Drives the clients of one run.
sealed interface Loop permits ClosedLoop, OpenLoop {
  static Loop of(LoadConfig config, LoadClient.Factory factory) {
    return config.openLoop() ? new OpenLoop(config, factory) : new ClosedLoop(config, factory);
  }

  void start();

  /// Stops starting operations, and waits for those in flight.
  ///
  /// @return how many were still in flight when the limit expired
  int stop(Duration limit) throws InterruptedException;
}
