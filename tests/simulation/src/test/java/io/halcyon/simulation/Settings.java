package io.halcyon.simulation;

/// The settings of a simulated cluster. Durations are short, so that rare paths are taken often.
///
/// @param leaseMillis the length of the liveness lease
/// @param marginMillis how long the system shard waits beyond the lease
/// @param boundLeadMillis how far B runs ahead of physical time
/// @param clockOffsetMillis the greatest clock offset that a receiver tolerates
/// @param faultMillis how long faults are injected
/// @param healMillis how long the healed cluster has to finish pending operations
record Settings(
    long leaseMillis,
    long marginMillis,
    long boundLeadMillis,
    long clockOffsetMillis,
    long faultMillis,
    long healMillis) {
  static final Settings DEFAULT = new Settings(250, 40, 200, 100, 3_500, 5_000);

  long leaseNanos() {
    return leaseMillis * Scheduler.MILLI;
  }

  long marginNanos() {
    return marginMillis * Scheduler.MILLI;
  }
}
