package io.halcyon.node.liveness;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.floor.TimestampLeases;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.txn.floor.Grantors;
import java.time.Duration;

/// The lease that replicas check. A leader needs the timestamp lease (C4). Below cluster version 12
/// it needs the liveness lease instead (C3), and during the upgrade both.
///
/// Thread-safe.
public record ServingLease(Lease liveness, TimestampLeases timestamps) implements Lease {
  /// The session of an operation that began under the timestamp lease alone, and so needs no check
  /// at its end. Liveness sessions are positive.
  private static final long NO_SESSION = -1;

  /// For this long a grant is probably in flight, and the router should stay with this leader.
  private static final Duration GRANT_EXPECTED = Duration.ofMillis(500);

  private static final Duration RETRY_AFTER = Duration.ofMillis(2);

  @Override
  public boolean valid() {
    Grantors grantors = timestamps.grantors();
    return (!grantors.needsMemberFloor() || liveness.valid())
        && (!grantors.enabled() || timestamps.valid());
  }

  /// Checks the liveness lease. It vouches for the wall clock, by which a follower judges
  /// staleness.
  @Override
  public boolean validForFollower() {
    return liveness.valid();
  }

  @Override
  public Failure refusal() {
    if (timestamps.grantors().needsMemberFloor() && !liveness.valid()) {
      return liveness.refusal();
    }
    return timestamps.isUnleasedForLessThan(GRANT_EXPECTED)
        ? new Failure.Overloaded("the leader is waiting for its timestamp lease", RETRY_AFTER)
        : new Failure.Unavailable(
            "the leader holds no timestamp lease: it needs a majority of the nodes "
                + timestamps.grantors().all());
  }

  @Override
  public long session() {
    return timestamps.grantors().needsMemberFloor() ? liveness.session() : NO_SESSION;
  }

  @Override
  public boolean holds(long session) {
    return session == NO_SESSION || liveness.holds(session);
  }
}
