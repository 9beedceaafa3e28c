package io.halcyon.chaos.progress;

/// One uncontended transaction, as its client saw it. Times are those of the run's clock.
///
/// @param session the name of its session
/// @param what its statements and its router, in words
/// @param error empty if it committed
public record Attempt(
    String session, String what, long fromNanos, long toNanos, Outcome outcome, String error) {
  /// How a transaction ended.
  public enum Outcome {
    COMMITTED,
    /// Admission control refused it, because of the load of other clients.
    SHED,
    /// It timed out, found a server unavailable, or has an ambiguous outcome.
    UNAVAILABLE,
    /// It had a serialization failure or any other error.
    ABORTED
  }

  boolean committed() {
    return outcome == Outcome.COMMITTED;
  }
}
