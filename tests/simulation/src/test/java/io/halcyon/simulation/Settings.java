package io.halcyon.simulation;

/// The settings of a simulated cluster. Durations are short, so that rare paths are taken often.
///
/// @param leaseMillis the length of the liveness lease
/// @param marginMillis how long the system shard waits beyond the lease
/// @param boundLeadMillis how far B runs ahead of physical time
/// @param clockOffsetMillis the greatest clock offset that a receiver tolerates
/// @param faultMillis how long faults are injected
/// @param healMillis how long the healed cluster has to finish pending operations
/// @param timeScale the factor that stretches every timer and fault of the run, and the settings
///   above except the two of the clock. At 10, timeouts are about as long as in production
record Settings(
    long leaseMillis,
    long marginMillis,
    long boundLeadMillis,
    long clockOffsetMillis,
    long faultMillis,
    long healMillis,
    int timeScale) {
  static final Settings DEFAULT = new Settings(250, 40, 200, 100, 3_500, 5_000, 1);

  long leaseNanos() {
    return leaseMillis * timeScale * Scheduler.MILLI;
  }

  long marginNanos() {
    return marginMillis * timeScale * Scheduler.MILLI;
  }
}
