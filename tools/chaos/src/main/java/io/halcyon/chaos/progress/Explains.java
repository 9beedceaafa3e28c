package io.halcyon.chaos.progress;

import java.time.Duration;

/// Which failures of uncontended transactions a fault can explain.
public enum Explains {
  NOTHING,
  /// A slow server explains timeouts, unavailability and ambiguous outcomes. It explains an abort
  /// only if the transaction lasted long enough for its heartbeats to time out.
  TIMEOUTS,
  EVERYTHING;

  /// How long a leader keeps a transaction's locks and intents without a heartbeat.
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(5);

  boolean covers(Attempt failed) {
    return switch (this) {
      case NOTHING -> false;
      case TIMEOUTS ->
          failed.outcome() == Attempt.Outcome.UNAVAILABLE
              || failed.toNanos() - failed.fromNanos() >= HEARTBEAT_TIMEOUT.toNanos();
      case EVERYTHING -> true;
    };
  }
}
