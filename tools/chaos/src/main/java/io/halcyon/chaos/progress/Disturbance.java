package io.halcyon.chaos.progress;

/// An injected fault or an observed event, such as a leader change. Times are those of the run's
/// clock, and include no grace period.
record Disturbance(String name, long fromNanos, long toNanos, Explains explains) {
  boolean overlaps(Attempt attempt, long graceNanos) {
    return attempt.toNanos() >= fromNanos && attempt.fromNanos() - graceNanos <= toNanos;
  }
}
