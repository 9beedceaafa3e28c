package io.halcyon.node.liveness;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.floor.TimestampLeases;
import io.halcyon.node.replica.state.Lease;
import java.time.Duration;

/// The lease that replicas check: the timestamp lease at a leader (C4), and the liveness lease at a
/// follower (C3).
///
/// Thread-safe.
public record ServingLease(LeaseKeeper liveness, TimestampLeases timestamps) implements Lease {
  /// For this long a grant is probably in flight, and the router should stay with this leader.
  private static final Duration GRANT_EXPECTED = Duration.ofMillis(500);

  private static final Duration RETRY_AFTER = Duration.ofMillis(2);

  @Override
  public boolean valid() {
    return timestamps.valid();
  }

  /// Checks the liveness lease. It vouches for the wall clock, by which a follower judges
  /// staleness.
  @Override
  public boolean validForFollower() {
    return liveness.valid();
  }

  @Override
  public Failure refusal() {
    return timestamps.isUnleasedForLessThan(GRANT_EXPECTED)
        ? new Failure.Overloaded("the leader is waiting for its timestamp lease", RETRY_AFTER)
        : new Failure.Unavailable(
            "the leader holds no timestamp lease: it needs a majority of the nodes "
                + timestamps.grantors().all());
  }
}
