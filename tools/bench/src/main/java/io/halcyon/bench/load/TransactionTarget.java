package io.halcyon.bench.load;

import java.util.random.RandomGenerator;

/// One kind of transaction on a system under load. Thread-safe.
public interface TransactionTarget {
  /// Receives a transaction's failed attempts, and its outcome exactly once, on any thread.
  interface Completion {
    /// An attempt failed because of a conflict with another transaction and is retried.
    ///
    /// @param cause from a small set
    void lost(String cause);

    void committed();

    void failed(Throwable failure);
  }

  /// Starts a transaction; must not block the caller.
  ///
  /// @param client number of the logical client, from 0
  /// @param random chooses the parameters; the target may use it until the completion
  void start(int client, RandomGenerator random, Completion completion);
}
