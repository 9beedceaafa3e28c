package io.halcyon.router.dispatch;

import io.halcyon.core.config.Describe;
import io.halcyon.core.load.Backoff;
import java.time.Duration;

/// Settings of retries towards nodes, prefix `router.retry`.
///
/// @param backoffMin the pause before the first delayed retry; doubles with each, jittered down to
///   half
/// @param backoffMax the longest pause between two tries
/// @param attemptTimeout how long a node may neither respond nor confirm that it leads before
///   another replica is asked; grows with that node's latency, and doubles with each try that times
///   out
/// @param attemptsMax tries of one operation, at most
@Describe("Retries of requests to nodes.")
public record RetryConfig(
    @Describe("Initial retry backoff; doubles with each retry, with jitter down to half.")
        Duration backoffMin,
    @Describe("Maximum retry backoff.") Duration backoffMax,
    @Describe(
            "How long a node may neither respond nor confirm that it leads before another replica is"
                + " tried. Grows with the node's latency, and doubles with each timeout.")
        Duration attemptTimeout,
    @Describe("Maximum attempts per operation.") int attemptsMax) {
  public static final RetryConfig DEFAULT =
      new RetryConfig(Duration.ofMillis(4), Duration.ofMillis(200), Duration.ofSeconds(2), 1000);

  public RetryConfig {
    if (backoffMin.toMillis() < 1) {
      throw new IllegalArgumentException(
          "router.retry.backoff-min must be at least 1ms: " + backoffMin);
    }
    if (backoffMax.compareTo(backoffMin) < 0) {
      throw new IllegalArgumentException(
          "router.retry.backoff-max must not be below backoff-min: " + backoffMax);
    }
    if (attemptTimeout.toMillis() < 10) {
      throw new IllegalArgumentException(
          "router.retry.attempt-timeout must be at least 10ms: " + attemptTimeout);
    }
    if (attemptsMax < 1) {
      throw new IllegalArgumentException(
          "router.retry.attempts-max must be positive: " + attemptsMax);
    }
  }

  public Backoff backoff() {
    return new Backoff(backoffMin, backoffMax);
  }
}
