package io.halcyon.bench.load;

import java.util.random.RandomGenerator;

/// One client of a loop, which has at most one operation in flight.
interface LoadClient {
  /// Begins the next operation.
  ///
  /// @param intendedNanos its scheduled start, from which its latency is measured
  void begin(long intendedNanos);

  /// The callback for the completion of an operation.
  interface CompletionListener {
    void onCompleted(LoadClient client, boolean failed);
  }

  /// Creates the clients of a loop.
  interface Factory {
    /// @param number from 0
    LoadClient create(int number, RandomGenerator random, CompletionListener listener);
  }
}
