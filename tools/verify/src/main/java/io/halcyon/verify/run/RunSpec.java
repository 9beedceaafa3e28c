package io.halcyon.verify.run;

import java.time.Duration;

/// The parameters of a verification run.
///
/// @param seed seeds the operations of all clients; it does not determine their interleaving
/// @param length how long clients issue operations
/// @param clients the number of clients of each workload, each with one operation in flight
/// @param rateMax the limit on each workload's operations per second; 0 for none
/// @param operationsMax the limit on each workload's recorded operations, at which it stops
/// @param phaseTimeout the timeout for the initial writes, and separately for the final reads
public record RunSpec(
    long seed,
    Duration length,
    int clients,
    int rateMax,
    int operationsMax,
    Duration phaseTimeout) {
  private static final int CLIENTS_MAX = 10_000;

  /// @throws IllegalArgumentException naming what is out of range
  public RunSpec {
    require(!length.isNegative() && !length.isZero(), "the length must be positive: " + length);
    require(
        clients >= 1 && clients <= CLIENTS_MAX,
        "clients must be 1 to " + CLIENTS_MAX + ": " + clients);
    require(rateMax >= 0, "the rate must not be negative: " + rateMax);
    require(operationsMax >= 1, "at least one operation must be recorded: " + operationsMax);
    require(phaseTimeout.isPositive(), "the patience must be positive: " + phaseTimeout);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
